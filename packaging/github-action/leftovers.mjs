// Stops the job's processes: its running step after a loss, and at its end what the steps have left running under
// the lock. The runner would stop those only after the post steps.
import {readFileSync, readdirSync, writeFileSync} from "node:fs";
import {allProcesses, ancestorsOf, findRunner, isInOtherContainer, isRetitled, isRunning, ownProcess, send,
  variableOf, waitUntil} from "./processes.mjs";
import {kUseVariable} from "./renewers.mjs";
import {runnerVariable, warn} from "./runner.mjs";

// `lockctl run` gives the processes of a canceled command the same time.
const kTermMs = 10_000;
const kKillMs = 5_000;
const kSurvivorsPrefix = "lockd-survivors-";

/**
 * Returns a test for the processes that the runner kills at the end of the job. On the machine, those have the
 * job's tracking id. A job's container does not get the id, and is removed with all its processes.
 * @param {string} id @param {ProcessStatus[]} step is this process and its ancestors.
 * @returns {(each: ProcessStatus) => boolean}
 */
function jobTest(id, step) {
  if (id) return (each) => variableOf(each, "RUNNER_TRACKING_ID") === id;
  // The step enters the container from outside, directly or through a shell.
  const isEntered = step.length <= 3 && step.every(({pid}) => pid !== 1) && step[step.length - 1].parent === 0;
  return isEntered && !findRunner() ? (each) => each.pid !== 1 && !isInOtherContainer(each) : () => false;
}

/** @param {Job} job @returns {ProcessStatus[]} */
function findLeftovers({id, since}) {
  const own = ownProcess();
  const step = [own, ...ancestorsOf(own)];
  const isOfJob = jobTest(id, step);
  const isOfStep = (/** @type {ProcessId} */ {pid}) => step.some((each) => each.pid === pid);
  // A service that was started before the lock may have started workers since.
  const isOlderService = (/** @type {ProcessStatus} */ each) =>
    each.started < since && !isOfStep(each) && (isOfJob(each) || isRetitled(each));
  return allProcesses().filter((each) => each.started >= since && !isOfStep(each) && isOfJob(each) &&
    !variableOf(each, kUseVariable) && !ancestorsOf(each).some(isOlderService));
}

/**
 * Returns the commands that these processes have started and whose tracking id is unknown: those of other users,
 * as under `sudo`, and those that have cleared their environment.
 * @param {ProcessStatus[]} leftovers
 */
function findUnmarkedCommands(leftovers) {
  const pids = new Set(leftovers.map(({pid}) => pid));
  return allProcesses().filter((each) => !pids.has(each.pid) && variableOf(each, "RUNNER_TRACKING_ID") === null &&
    !variableOf(each, kUseVariable) && ancestorsOf(each).some(({pid}) => pids.has(pid)));
}

/**
 * Returns the orphans in the runner's session whose tracking id is unknown, as under `sudo` or `env -i`, or
 * overwritten with a title. Two runners can share a session, so these get no signal.
 * @param {Job} job
 */
function findUnmarkedOrphans({id, since}) {
  if (!id) return [];
  const own = ownProcess();
  const above = ancestorsOf(own);
  const ancestors = new Set(above.map(({pid}) => pid));
  // A child of the script that has started the runner is no orphan.
  const reapers = new Set(above.filter(({pid, session}) => pid === 1 || session !== own.session).map(({pid}) => pid));
  const mayBeOfJob = (/** @type {ProcessStatus} */ each) =>
    each.started >= since && variableOf(each, "RUNNER_TRACKING_ID") === null;
  return allProcesses().filter((each) => each.session === own.session && !ancestors.has(each.pid) &&
    mayBeOfJob(each) && !variableOf(each, kUseVariable) &&
    ancestorsOf(each).every((ancestor) => reapers.has(ancestor.pid) || mayBeOfJob(ancestor)));
}

/**
 * Returns what the post steps of the job's other locks could not stop. Nothing else links those processes to the
 * job any more.
 * @param {Job} job @returns {ProcessStatus[]}
 */
function earlierSurvivors({since}) {
  const temporary = runnerVariable("RUNNER_TEMP");
  const read = (/** @type {string} */ file) => {
    try {
      return JSON.parse(readFileSync(`${temporary}/${file}`, "utf8"));
    } catch {
      // A dead job has left this file.
      return [];
    }
  };
  return readdirSync(temporary).filter((file) => file.startsWith(kSurvivorsPrefix)).flatMap(read)
    .filter((each) => each.started >= since && isRunning(each));
}

/** @param {ProcessStatus[]} processes */
function withoutDuplicates(processes) {
  return [...new Map(processes.map((each) => [each.pid, each])).values()];
}

/** @param {ProcessStatus[]} roots @returns {ProcessStatus[]} */
function withDescendants(roots) {
  const pids = new Set(roots.map(({pid}) => pid));
  return allProcesses().filter((each) => [each, ...ancestorsOf(each)].some(({pid}) => pids.has(pid)));
}

/**
 * Returns the processes that the job has started since it requested the lock, except those of this action. Not
 * every job has a tracking id, but all its steps have its variables.
 * @param {Job} job @param {number} stepParent
 */
function findWork({id, since, variables}, stepParent) {
  const isOfJob = (/** @type {ProcessStatus} */ each) => (id && variableOf(each, "RUNNER_TRACKING_ID") === id) ||
    (Object.entries(variables).every(([name, value]) => variableOf(each, name) === value) && !isInOtherContainer(each));
  const all = withDescendants(allProcesses().filter((each) => each.pid !== stepParent && isOfJob(each)));
  const isSpared = (/** @type {ProcessStatus} */ each) => each.started <= since ||
    variableOf(each, kUseVariable) !== null || variableOf(each, "STATE_directory") !== null;
  const spared = new Set(all.filter(isSpared).map(({pid}) => pid));
  return all.filter((each) => ![each, ...ancestorsOf(each)].some(({pid}) => spared.has(pid)));
}

/**
 * Stops the job's work with its running step, or with the next one if the job is between two steps. The runner then
 * continues as after any failed step.
 * @param {Job} job @param {number} stepParent @param {number} graceMs is the time until SIGKILL.
 * @param {() => boolean} hasMoreSteps
 */
export async function stopSteps(job, stepParent, graceMs, hasMoreSteps) {
  const killAt = performance.now() + graceMs;
  /** @type {ProcessStatus[]} */
  let stopping = [];
  let isSearching = true;
  await waitUntil(() => {
    if (isSearching) {
      const found = findWork(job, stepParent).filter(({pid}) => !stopping.some((each) => each.pid === pid));
      for (const each of found) send(each, "SIGTERM");
      stopping.push(...found);
      isSearching = !found.some(({parent}) => parent === stepParent) && hasMoreSteps();
    }
    stopping = stopping.filter(isRunning);
    if (stopping.length > 0 && performance.now() >= killAt) {
      for (const each of withDescendants(stopping)) send(each, "SIGKILL");
      stopping = [];
    }
    return !isSearching && stopping.length === 0;
  }, Infinity);
}

/**
 * @param {Job} job @param {(processes: ProcessStatus[]) => void} onFound is called if there are any.
 * @returns {Promise<ProcessStatus[]>} the processes that are still running
 */
export async function stopLeftovers(job, onFound) {
  if (!job.id && process.env.RUNNER_TRACKING_ID !== undefined)
    warn("cannot find the job's processes, because the workflow has replaced RUNNER_TRACKING_ID; set it for " +
      "single steps only");
  const first = findLeftovers(job);
  const unmarked = findUnmarkedCommands(first);
  const remaining = () => withoutDuplicates(
    [...findLeftovers(job), ...unmarked.filter(isRunning), ...findUnmarkedOrphans(job)]);
  if (first.length > 0) onFound(first);
  // What a process starts in order to clean up gets no SIGTERM.
  for (const each of first) send(each, "SIGTERM");
  if (await waitUntil(() => remaining().length === 0, kTermMs)) return earlierSurvivors(job);
  await waitUntil(() => {
    for (const each of findLeftovers(job)) send(each, "SIGKILL");
    return remaining().length === 0;
  }, kKillMs);
  const survivors = withoutDuplicates([...remaining(), ...earlierSurvivors(job)]);
  const {pid, started} = ownProcess();
  writeFileSync(`${runnerVariable("RUNNER_TEMP")}/${kSurvivorsPrefix}${pid}-${started}`, JSON.stringify(survivors));
  return survivors;
}
