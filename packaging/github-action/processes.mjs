// Finds and stops processes through /proc.
import {readFileSync, readdirSync, readlinkSync} from "node:fs";
import {setTimeout} from "node:timers/promises";

// GitHub's runner starts one worker for each job. act runs workflows on a developer's machine.
const kRunners = ["Runner.Worker", "act"];

/**
 * Returns null if the process has exited. That includes zombies, which a job's container never reaps.
 * @param {number} pid @returns {ProcessStatus | null}
 */
export function statusOf(pid) {
  let stat;
  try {
    stat = readFileSync(`/proc/${pid}/stat`, "utf8");
  } catch {
    return null;
  }
  const end = stat.lastIndexOf(")");
  const fields = stat.slice(end + 2).split(" ");
  // The first thread of a process can exit before the others.
  if (fields[0] === "Z" && Number(fields[17]) <= 1) return null;
  const name = stat.slice(stat.indexOf("(") + 1, end);
  return {pid, name, parent: Number(fields[1]), session: Number(fields[3]), started: Number(fields[19])};
}

/** @returns {ProcessStatus[]} */
export function allProcesses() {
  return readdirSync("/proc").filter((entry) => /^\d+$/.test(entry))
    .flatMap((pid) => statusOf(Number(pid)) ?? []);
}

/** @param {ProcessStatus} child @returns {ProcessStatus[]} its parent first */
export function ancestorsOf(child) {
  const parent = statusOf(child.parent);
  return parent ? [parent, ...ancestorsOf(parent)] : [];
}

/** @returns {ProcessStatus} */
export function ownProcess() {
  const own = statusOf(process.pid);
  if (!own) throw new Error("cannot read /proc; mount it in the job's container");
  return own;
}

/** @param {ProcessId} target @returns {string[]} no entries if this user may not read them */
function environmentOf({pid}) {
  try {
    return readFileSync(`/proc/${pid}/environ`, "utf8").split("\0").slice(0, -1);
  } catch {
    return [];
  }
}

/**
 * Returns true if the process has overwritten its initial environment, as setproctitle() and Perl's `$0` do.
 * @param {ProcessId} target
 */
export function isRetitled(target) {
  return environmentOf(target).some((entry) => !entry.includes("="));
}

/**
 * Returns the value that a variable had when the process started, or null if it had none or this user may not
 * read it.
 * @param {ProcessId} target @param {string} name
 */
export function variableOf(target, name) {
  return environmentOf(target).find((entry) => entry.startsWith(`${name}=`))?.slice(name.length + 1) ?? null;
}

/**
 * Returns the id with which the runner has marked the process as one of a job, or "". A workflow may replace it
 * with a constant, which identifies no job.
 * @param {ProcessId} target
 */
export function trackingIdOf(target) {
  const id = variableOf(target, "RUNNER_TRACKING_ID");
  return id?.startsWith("github_") ? id : "";
}

/**
 * Returns true if the process is known to have other mounts than this one.
 * @param {ProcessId} target
 */
export function isInOtherContainer({pid}) {
  try {
    return readlinkSync(`/proc/${pid}/ns/mnt`) !== readlinkSync("/proc/self/ns/mnt");
  } catch {
    return false;
  }
}

/** Returns the runner's process for this job, which a step in a container cannot see. */
export function findRunner() {
  return ancestorsOf(ownProcess()).find(({name}) => kRunners.includes(name));
}

/** @param {ProcessId} target */
export function isRunning({pid, started}) {
  return statusOf(pid)?.started === started;
}

/** @param {ProcessId} target @param {string} signal */
export function send(target, signal) {
  try {
    if (isRunning(target)) process.kill(target.pid, signal);
  } catch {
    // The process has just exited, or belongs to another user.
  }
}

/**
 * Returns false if the time ends first.
 * @param {() => boolean} condition @param {number} ms
 */
export async function waitUntil(condition, ms) {
  for (const until = performance.now() + ms; !condition(); await setTimeout(50))
    if (performance.now() >= until) return false;
  return true;
}

/**
 * Sends SIGTERM and waits until the process has exited. Sends SIGKILL after `graceMs`.
 * @param {ProcessId} target @param {number} graceMs
 */
export async function stop(target, graceMs) {
  send(target, "SIGTERM");
  await waitUntil(() => !isRunning(target), graceMs);
  send(target, "SIGKILL");
}
