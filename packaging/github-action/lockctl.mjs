// Runs lockctl with the action's cluster and credentials.
import {spawn} from "node:child_process";
import {existsSync} from "node:fs";
import {createInterface} from "node:readline";
import {input, log, mask, protectState, saveState, savedState} from "./runner.mjs";

// Credentials are passed in variables, because every user of the machine can read a command line.
const kCredentials = {LOCKD_CA: "ca", LOCKD_CERT: "cert", LOCKD_KEY: "key", LOCKD_ACCESS_KEY: "access-key"};

// The process that renews the lease outlives the step, so it does not get the runner's own tokens. Holds that
// the job's environment names are not re-acquired. RUNNER_TRACKING_ID stays: the runner kills the processes
// that have it only after the post steps.
const kWithheld = /^(INPUT_|STATE_|ACTIONS_|LOCKD_(TOKEN|HELD|SESSIONS?|PID|QUIET)$)/;

// The exit code of `lockctl check`.
export const kNotHeld = 1;

/** @type {Record<string, string>} The input for each name that an error of lockctl can contain. */
const kInputs = {
  "-t/--ttl": "ttl", "-w": "wait", "-S": "semaphore", "--queue": "queue", "--pool": "pool",
  "--label": "labels", "--max-hold": "max-hold", "--lock-delay": "lock-delay", "--endpoints": "endpoints",
  "--ca": "ca", "--cert": "cert", "--key": "key", "--owner": "owner",
};
/** @type {Record<string, string>} */
const kVariableInputs = {...kCredentials, LOCKD_ENDPOINTS: "endpoints", LOCKD_NS: "namespace"};

/**
 * Returns the input, or else that setting of the bundle.
 * @param {string} name
 */
function setting(name) {
  const bundle = input("bundle").replaceAll("\r", "");
  if (input(name) || !bundle || name === "access-key") return input(name);
  const [, text, list] = new RegExp(`^${name} = (?:"""\\n([^"]+)"""|\\[(.+)\\])$`, "m").exec(bundle) ?? [];
  if (text ?? list) return text ?? list.replace(/[" ]/g, "");
  throw new Error(`input \`bundle\` lacks \`${name}\`; pass the whole text of a file from \`lockctl cluster client\``);
}

export function maskSecrets() {
  if (input("bundle") && !input("key")) mask(setting("key"));
  if (input("key") && !existsSync(input("key"))) mask(input("key"));
  if (input("access-key")) mask(input("access-key"));
}

/** @returns {Client} */
export function clientOfInputs() {
  return {
    program: input("lockctl") || "lockctl",
    cluster: {
      LOCKD_ENDPOINTS: setting("endpoints") || (process.env.LOCKD_ENDPOINTS ?? ""),
      LOCKD_NS: input("namespace") || (process.env.LOCKD_NS ?? ""),
      LOCKCTL_CONFIG: process.env.LOCKCTL_CONFIG ?? "",
    },
  };
}

/** @param {Client} client */
export function environmentOf(client) {
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !kWithheld.test(name)));
  for (const [variable, name] of Object.entries(kCredentials)) env[variable] = setting(name) || env[variable];
  for (const [variable, value] of Object.entries(client.cluster)) env[variable] = value || undefined;
  return env;
}

/**
 * Within nested composite actions, the runner gives a post step the inputs of another action (actions/runner#2030).
 * @param {Client} client
 */
export function saveVariables(client) {
  const own = Object.entries(environmentOf(client)).filter(([name]) => name.startsWith("LOCKD_"));
  protectState();
  saveState("variables", Object.fromEntries(own));
}

/** Replaces this step's inputs and variables of lockctl with what the main step has saved. */
export function restoreVariables() {
  for (const name of Object.keys(process.env)) if (/^(INPUT|LOCKD)_/.test(name)) delete process.env[name];
  Object.assign(process.env, savedState("variables"));
}

/** @param {string} message */
function withInputNames(message) {
  return message.replace(/(?<=^| )(-[-\w/]+|LOCKD_\w+)/g, (word) => {
    const variable = kVariableInputs[word];
    const name = kInputs[word] ?? (variable && input(variable) ? variable : "");
    return name ? `input \`${name}\`` : word;
  }).replace(/(input \S+) or \1/g, "$1");
}

/** @param {string} line @returns {string | undefined} the message, if the line is an error object */
function errorIn(line) {
  try {
    return JSON.parse(line).message;
  } catch {
    return undefined;
  }
}

/** @param {string} text @returns {any[]} the object of each line */
export function objectsIn(text) {
  return text.split("\n").filter(Boolean).map((line) => JSON.parse(line));
}

/**
 * Starts lockctl with JSON output, and logs its notices as they arrive.
 * @param {Client} client @param {string[]} args
 * @param {number | "pipe"} stdout is a file descriptor if the output must outlive this process.
 * @param {Record<string, string>} variables are added to its environment.
 */
export function startLockctl(client, args, stdout = "pipe", variables = {}) {
  const child = spawn(client.program, ["--output=json", ...args],
    {env: {...environmentOf(client), ...variables}, stdio: ["ignore", stdout, "pipe"]});
  let output = "";
  let lastNotice = "";
  /** @type {string[]} */
  const errors = [];
  child.stdout?.setEncoding("utf8").on("data", (text) => output += text);
  createInterface({input: child.stderr}).on("line", (line) => {
    const error = errorIn(line);
    if (error) errors.push(withInputNames(error));
    else log(lastNotice = line.replace(/^lockctl: /, ""));
  });
  /** @type {Promise<Result>} */
  const result = new Promise((resolve, reject) => {
    child.on("error", (error) => reject(new Error(`cannot run ${client.program} (${error.code}); ` +
      "install lockctl in an earlier step, or set the input `lockctl` to its path")));
    child.on("close", (code, signal) => resolve({
      code, output, problem: errors.join(" ") || lastNotice || `lockctl ended with ${signal ?? code}`,
    }));
  });
  return {child, result};
}

/** @param {"check" | "release" | "renew"} subcommand @param {Grant} grant @param {string[]} flags */
export function runOn(subcommand, {client, names, token}, flags = []) {
  return startLockctl(client, ["--quiet", subcommand, ...flags, `--token=${token}`, names[0]]).result;
}
