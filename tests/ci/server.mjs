// A lockd on loopback with TLS, and the helpers that the tests of this directory share.
import assert from "node:assert/strict";
import {spawn} from "node:child_process";
import {once} from "node:events";
import {mkdtempSync, readFileSync, readdirSync, rmSync} from "node:fs";
import {createServer} from "node:net";
import {tmpdir} from "node:os";
import {setTimeout} from "node:timers/promises";
import {fileURLToPath} from "node:url";

export const root = fileURLToPath(new URL("../..", import.meta.url));
const scratch = mkdtempSync(`${tmpdir()}/lockd-ci-`);
export const newDirectory = () => mkdtempSync(`${scratch}/`);

// Every process of a test inherits this, so that it uses no configuration of the machine and can be found.
export const baseEnv = {PATH: process.env.PATH, HOME: scratch, LOCKCTL_CONFIG: "none", TEST_SCRATCH: scratch};

export function processesWith(variable, value) {
  return readdirSync("/proc").map(Number).filter((pid) => {
    try {
      return pid && readFileSync(`/proc/${pid}/environ`, "utf8").split("\0").includes(`${variable}=${value}`);
    } catch {
      return false;
    }
  });
}

export function signalAll(variable, value, signal) {
  for (const pid of processesWith(variable, value)) {
    try {
      process.kill(pid, signal);
    } catch (error) {
      if (error.code !== "ESRCH") throw error;
    }
  }
}

export const killLeftovers = () => signalAll("TEST_SCRATCH", scratch, "SIGKILL");
process.on("exit", () => {
  killLeftovers();
  rmSync(scratch, {recursive: true, force: true, maxRetries: 3});
});
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(1));

export async function until(what, condition) {
  for (const deadline = performance.now() + 60_000; !await condition(); await setTimeout(50))
    assert(performance.now() < deadline, `timeout: ${what}`);
}

// `done` resolves when the process has exited and nothing keeps its output open.
export function start(program, args, {env, ...options} = {}) {
  const child = spawn(program, args, {cwd: scratch, env: {...baseEnv, ...env}, ...options});
  const run = {child, stdout: "", log: ""};
  child.stdout.setEncoding("utf8").on("data", (text) => {
    run.stdout += text;
    run.log += text;
  });
  child.stderr.setEncoding("utf8").on("data", (text) => run.log += text);
  run.done = once(child, "close").then(([code]) => Object.assign(run, {code}));
  run.shows = (text) => until(`the log shows ${text}`, () => {
    assert(run.code === undefined || run.log.includes(text), `no ${text} in:\n${run.log}`);
    return run.log.includes(text);
  });
  return run;
}

export async function succeeds(run) {
  const {code, log} = await run.done;
  assert.equal(code, 0, log);
  return run;
}

export async function fails(run, pattern) {
  const {code, log} = await run.done;
  assert.notEqual(code, 0, log);
  assert.match(log, pattern);
  return run;
}

// No other process uses this address (see tests/net/loopback.hpp), so its ports stay free for lockd.
const host = `127.${64 + (process.pid >> 16)}.${process.pid >> 8 & 255}.${process.pid & 255}`;

async function freeAddress() {
  const listener = createServer().listen(0, host);
  await once(listener, "listening");
  const {port} = listener.address();
  await once(listener.close(), "close");
  return `${host}:${port}`;
}

// `directory` has ca.crt, ci.crt and ci.key. `accessKey` belongs to the account `runner`.
export async function startServer() {
  const directory = newDirectory();
  const endpoints = await freeAddress();
  for (const args of [["ca"], ["server", host], ["client", "ci"]])
    await succeeds(start("lockctl", ["cert", ...args], {cwd: directory}));
  const lockd = start("lockd", ["--data=data", `--listen=${endpoints}`, `--members=${endpoints}`,
    "--ca=ca.crt", `--cert=${host}.crt`, `--key=${host}.key`], {cwd: directory});
  const env = {LOCKD_ENDPOINTS: endpoints, LOCKD_CA: `${directory}/ca.crt`, LOCKD_CERT: `${directory}/ci.crt`,
    LOCKD_KEY: `${directory}/ci.key`, LOCKD_TIMEOUT: "60s"};
  const lockctl = async (...args) => (await succeeds(start("lockctl", args, {env}))).stdout.trim();
  const json = async (...args) => (await lockctl("--output=json", ...args)).split("\n").map(JSON.parse);
  const status = async (name) =>
    JSON.parse((await start("lockctl", ["--output=json", "status", name], {env}).done).stdout);
  await until("the server has pools", async () =>
    (await start("lockctl", ["pool", "add", "rigs", "rig1", "rig2"], {env}).done).code === 0);
  await lockctl("pool", "add", "rigs", "rig2", "--label=gpu=a100", "--label=linux");
  return {
    lockd, directory, endpoints, env, lockctl, json, status,
    accessKey: await lockctl("access", "key", "runner"),
    read: (file) => readFileSync(`${directory}/${file}`, "utf8"),
    assertFree: async (name) => {
      const {holder_count, waiters, blocked_for_ms} = await status(name);
      assert.deepEqual([holder_count, waiters, blocked_for_ms], [0, 0, null], `${name} is not free`);
    },
  };
}
