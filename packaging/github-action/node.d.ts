// The parts of Node.js that the action uses, so that the type check needs no package.

declare const process: {
  argv: string[];
  env: Record<string, string | undefined>;
  execPath: string;
  exitCode?: number;
  pid: number;
  platform: string;
  title: string;
  kill(pid: number, signal: string): void;
  on(event: string, listener: () => void): void;
};

declare module "node:child_process" {
  interface Readable {
    setEncoding(encoding: "utf8"): this;
    on(event: "data", listener: (text: string) => void): this;
  }
  interface ChildProcess {
    pid?: number;
    stdout: Readable | null;
    stderr: Readable;
    kill(): boolean;
    unref(): void;
    on(event: "error", listener: (error: Error & {code: string}) => void): this;
    on(event: "close", listener: (code: number | null, signal: string | null) => void): this;
  }
  function spawn(program: string, args: string[],
    options: {env: typeof process.env, stdio: "ignore" | ["ignore", number | "pipe", "pipe"], detached?: boolean}):
    ChildProcess;
}

declare module "node:crypto" {
  function randomUUID(): string;
}

declare module "node:fs" {
  function appendFileSync(path: string, text: string): void;
  function chmodSync(path: string, mode: number): void;
  function chownSync(path: string, uid: number, gid: number): void;
  function existsSync(path: string): boolean;
  function mkdtempSync(prefix: string): string;
  function openSync(path: string, flags: "w"): number;
  function readFileSync(path: string, encoding: "utf8"): string;
  function readdirSync(path: string): string[];
  function readlinkSync(path: string): string;
  function rmSync(path: string, options: {recursive: boolean, force: boolean, maxRetries: number}): void;
  function statSync(path: string): {uid: number, gid: number};
  function writeFileSync(path: string, text: string): void;
}

declare module "node:readline" {
  function createInterface(options: {input: import("node:child_process").Readable}):
    {on(event: "line", listener: (line: string) => void): void};
}

declare module "node:timers/promises" {
  function setTimeout(ms: number): Promise<void>;
}

declare module "node:url" {
  function fileURLToPath(url: URL): string;
}
