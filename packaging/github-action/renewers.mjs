// The processes that one use of the action leaves running: those of lockctl that renew the lease, and the
// monitor of the runner.
import {spawn} from "node:child_process";
import {fileURLToPath} from "node:url";
import {allProcesses, findRunner, isInOtherContainer, send, statusOf, variableOf} from "./processes.mjs";

// The renewers have the directory of their use in this variable, and the monitor has "monitor".
export const kUseVariable = "LOCKD_ACTION_DIRECTORY";

/** @param {string} directory @returns {ProcessStatus[]} */
export function renewersOf(directory) {
  return allProcesses().filter((each) => variableOf(each, kUseVariable) === directory && !isInOtherContainer(each));
}

/**
 * Ends the renewals without a release, so that the lease expires.
 * @param {string} directory
 */
export function killRenewers(directory) {
  const newestFirst = renewersOf(directory).sort((a, b) => b.started - a.started || b.pid - a.pid);
  for (const each of newestFirst) send(each, "SIGKILL");
}

/**
 * Starts the process for `--while-pid`. In a container, which hides the runner, the job lasts as long as the first
 * process, and a step has no parent.
 * @param {Watch} watch @param {Record<string, string | undefined>} variables @returns {ProcessId}
 */
export function startMonitor(watch, variables) {
  const runner = findRunner();
  const settings = {...watch, runner: runner ?? statusOf(1), stepParent: runner?.pid ?? 0};
  // Without a tracking id, the monitor is spared when the runner kills the job's processes. Its death would
  // release the lock while others of them still run.
  const {LD_LIBRARY_PATH} = process.env;
  const env = {LD_LIBRARY_PATH, ...variables, RUNNER_TRACKING_ID: undefined, [kUseVariable]: "monitor"};
  const child = spawn(process.execPath,
    [fileURLToPath(new URL("monitor.mjs", import.meta.url)), JSON.stringify(settings)],
    {env, stdio: "ignore", detached: true});
  child.unref();
  const monitor = child.pid && statusOf(child.pid);
  if (!monitor) throw new Error(`cannot start ${process.execPath}`);
  return monitor;
}
