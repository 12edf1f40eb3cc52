// The processes that one use of the action leaves running: those of lockctl that renew the lease, and the
// monitor of the runner. Each has the directory of that use in a variable.
import {spawn} from "node:child_process";
import {fileURLToPath} from "node:url";
import {allProcesses, findRunner, isInOtherContainer, send, variableOf} from "./processes.mjs";

export const kUseVariable = "LOCKD_ACTION_DIRECTORY";

/** @param {string} directory @returns {ProcessStatus[]} those that belong to this job */
export function renewersOf(directory) {
  return allProcesses().filter((each) => each.pid !== process.pid &&
    variableOf(each, kUseVariable) === directory && !isInOtherContainer(each) &&
    variableOf(each, "RUNNER_TRACKING_ID") === (process.env.RUNNER_TRACKING_ID ?? ""));
}

/**
 * Ends the renewals without a release, so that the lease expires. The monitor is the oldest and goes last,
 * because lockctl releases the lock when the process that it watches has ended.
 * @param {string} directory
 */
export function killRenewers(directory) {
  const newestFirst = renewersOf(directory).sort((a, b) => b.started - a.started || b.pid - a.pid);
  for (const each of newestFirst) send(each, "SIGKILL");
}

/**
 * Returns a process for `--while-pid` that outlives the job: a new monitor, or the first process of the job's
 * container.
 * @param {string} directory
 */
export function startMonitor(directory) {
  const runner = findRunner();
  if (!runner) return 1;
  // Without this variable, the monitor is spared when the runner kills the job's processes. Its death would
  // release the lock while others of them still run.
  const {RUNNER_TRACKING_ID: trackingId = "", LD_LIBRARY_PATH} = process.env;
  const monitor = spawn(process.execPath,
    [fileURLToPath(new URL("monitor.mjs", import.meta.url)), JSON.stringify({runner, trackingId})],
    {env: {LD_LIBRARY_PATH, [kUseVariable]: directory}, stdio: "ignore", detached: true});
  monitor.unref();
  if (!monitor.pid) throw new Error(`cannot start ${process.execPath}`);
  return monitor.pid;
}
