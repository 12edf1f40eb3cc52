// Turns the inputs into arguments of `lockctl acquire`, which checks their values.
import {input, runnerVariable, warn} from "./runner.mjs";

// These inputs have the names of their flags.
const kValues = ["semaphore", "pool", "wait", "queue", "ttl", "max-hold", "lock-delay", "owner"];
const kSwitches = ["shared", "even", "preempt"];

const kDefaultTtl = "30s";
// The default of the limit `text_bytes`.
const kNoteBytes = 256;

/** @param {string} name */
export function isTrue(name) {
  const value = input(name);
  if (!/^(true|false|)$/i.test(value)) throw new Error(`input \`${name}\`: '${value}' is not true or false`);
  return value.toLowerCase() === "true";
}

/** @param {string} name */
function isSet(name) {
  return kSwitches.includes(name) ? isTrue(name) : input(name) !== "";
}

/** @returns {boolean} false if the job continues without its lock */
export function stopsAtLoss() {
  const value = input("on-lost");
  if (!/^(kill|warn|)$/.test(value)) throw new Error(`input \`on-lost\`: '${value}' is not kill or warn`);
  return value !== "warn";
}

function checkCombination() {
  if (!isSet("name") && !isSet("pool")) throw new Error("no lock is named; set the input `name` or `pool`");
  for (const [a, b] of [["name", "pool"], ["shared", "pool"], ["semaphore", "pool"], ["shared", "semaphore"]])
    if (isSet(a) && isSet(b)) throw new Error(`the inputs \`${a}\` and \`${b}\` conflict; remove one`);
  for (const name of ["labels", "even"])
    if (isSet(name) && !isSet("pool")) throw new Error(`input \`${name}\` requires the input \`pool\``);
  if (isTrue("release") && !isSet("owner")) throw new Error("input `release` requires the input `owner`");
}

/** The link comes first, so that it is never cut off and a space ends it. */
function note() {
  const [server, repository, run, workflow, job] = ["SERVER_URL", "REPOSITORY", "RUN_ID", "WORKFLOW", "JOB"]
    .map((name) => process.env[`GITHUB_${name}`] ?? "");
  const attempt = runnerVariable("GITHUB_RUN_ATTEMPT");
  const link = `${server}/${repository}/actions/runs/${run}${attempt === "1" ? "" : `/attempts/${attempt}`}`;
  const text = `${link} ${input("note") || `${workflow} / ${job}`}`;
  return text.slice(0, new TextEncoder().encodeInto(text, new Uint8Array(kNoteBytes)).read);
}

/** @returns {string[]} the names in the input `name`, without their modes */
export function requestedNames() {
  return isSet("name") ? input("name").split(",").map((name) => name.split(":")[0]) : [];
}

/** @returns {string[]} */
export function requestArguments() {
  checkCombination();
  return [
    ...kValues.filter(isSet).map((name) => `--${name}=${input(name)}`),
    ...(isSet("ttl") || isSet("owner") ? [] : [`--ttl=${kDefaultTtl}`]),
    ...kSwitches.filter(isSet).map((name) => `--${name}`),
    ...input("labels").split(/[\s,]+/).filter(Boolean).map((label) => `--label=${label}`),
    `--note=${note()}`,
    ...(isSet("name") ? ["--", input("name")] : []),
  ];
}

/**
 * A time limit of the second use would stop a job whose first use still holds the lock.
 * @param {string[]} request @param {number} token @returns {string[]}
 */
export function reentryArguments(request, token) {
  if (isSet("max-hold")) warn("input `max-hold` has no effect, because the job already holds the lock");
  return [`--token=${token}`, ...request.filter((argument) => !argument.startsWith("--max-hold="))];
}
