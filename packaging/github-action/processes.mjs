// Finds and stops processes through /proc.
import {readFileSync} from "node:fs";
import {setTimeout} from "node:timers/promises";

// GitHub's runner starts one worker for each job. act runs workflows on a developer's machine.
const kRunners = ["Runner.Worker", "act"];

/**
 * Returns null if the process has exited. That includes zombies, which a job's container never reaps.
 * @param {number} pid
 */
function statusOf(pid) {
  let stat;
  try {
    stat = readFileSync(`/proc/${pid}/stat`, "utf8");
  } catch {
    return null;
  }
  const end = stat.lastIndexOf(")");
  const fields = stat.slice(end + 2).split(" ");
  if (fields[0] === "Z") return null;
  return {name: stat.slice(stat.indexOf("(") + 1, end), parent: Number(fields[1]), started: fields[19]};
}

/**
 * Returns a process that lives at least as long as the job: the runner, or else the first process of the
 * container. Any other ancestor may be a wrapper that exits with this step.
 */
export function jobProcess() {
  for (let pid = process.ppid, status; (status = statusOf(pid)); pid = status.parent)
    if (kRunners.includes(status.name)) return pid;
  return 1;
}

/** @param {number} pid @returns {ProcessId} */
export function identify(pid) {
  return {pid, started: statusOf(pid)?.started ?? ""};
}

/**
 * Sends SIGTERM and waits until the process has exited. Sends SIGKILL after `graceMs`.
 * @param {ProcessId} target @param {number} graceMs
 */
export async function stop({pid, started}, graceMs) {
  const isRunning = () => statusOf(pid)?.started === started;
  /** @param {string} signal */
  const send = (signal) => {
    try {
      if (isRunning()) process.kill(pid, signal);
    } catch {
      // The process has just exited.
    }
  };
  send("SIGTERM");
  for (const until = performance.now() + graceMs; isRunning() && performance.now() < until;)
    await setTimeout(20);
  send("SIGKILL");
}
