// Stops what the job's steps have left running under the lock. The runner would do so only after the post steps.
import {allProcesses, ancestorsOf, findRunner, isInOtherContainer, isRunning, ownProcess, send, variableOf,
  waitUntil} from "./processes.mjs";
import {kUseVariable} from "./renewers.mjs";

// `lockctl run` gives the processes that its command has left behind the same time.
const kTermMs = 10_000;
const kKillMs = 5_000;

/**
 * Returns a test for the processes that the runner kills at the end of the job. On the machine, those have the
 * job's tracking id. A job's container does not get the id, and is removed with all its processes.
 * @param {ProcessStatus[]} step is this process and its ancestors.
 * @returns {(each: ProcessStatus) => boolean}
 */
function jobTest(step) {
  const id = process.env.RUNNER_TRACKING_ID;
  if (id) return (each) => variableOf(each, "RUNNER_TRACKING_ID") === id;
  // The step enters the container from outside, directly or through a shell.
  const isEntered = step.length <= 3 && step.every(({pid}) => pid !== 1) && step[step.length - 1].parent === 0;
  return isEntered && !findRunner() ? (each) => each.pid !== 1 && !isInOtherContainer(each) : () => false;
}

/** @param {number} since is in the unit of a start time. @returns {ProcessStatus[]} */
function findLeftovers(since) {
  const own = ownProcess();
  const step = [own, ...ancestorsOf(own)];
  const isOfJob = jobTest(step);
  const isOfStep = (/** @type {ProcessId} */ {pid}) => step.some((each) => each.pid === pid);
  // A service that was started before the lock may have started workers since.
  const isOlderService = (/** @type {ProcessStatus} */ each) =>
    each.started < since && !isOfStep(each) && isOfJob(each);
  return allProcesses().filter((each) => each.started >= since && !isOfStep(each) && isOfJob(each) &&
    !variableOf(each, kUseVariable) && !ancestorsOf(each).some(isOlderService));
}

/**
 * Returns the commands of other users, as under `sudo`, that these processes have started.
 * @param {ProcessStatus[]} leftovers
 */
function findForeignCommands(leftovers) {
  const pids = new Set(leftovers.map(({pid}) => pid));
  return allProcesses().filter((each) => !pids.has(each.pid) && variableOf(each, kUseVariable) === null &&
    ancestorsOf(each).some(({pid}) => pids.has(pid)));
}

/**
 * @param {number} since @param {(processes: ProcessStatus[]) => void} onFound is called if there are any.
 * @returns {Promise<ProcessStatus[]>} the processes that are still running
 */
export async function stopLeftovers(since, onFound) {
  const first = findLeftovers(since);
  if (first.length === 0) return [];
  onFound(first);
  const foreign = findForeignCommands(first);
  const remaining = () => [...findLeftovers(since), ...foreign.filter(isRunning)];
  // What a process starts in order to clean up gets no SIGTERM.
  for (const each of first) send(each, "SIGTERM");
  if (await waitUntil(() => remaining().length === 0, kTermMs)) return [];
  await waitUntil(() => {
    for (const each of findLeftovers(since)) send(each, "SIGKILL");
    return remaining().length === 0;
  }, kKillMs);
  return remaining();
}
