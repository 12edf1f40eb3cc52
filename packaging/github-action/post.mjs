// The post step stops what still runs under the lock, and releases it. It fails the job if the lock was not held
// until then.
import {rmSync} from "node:fs";
import {readGrant, wasStopped} from "./grants.mjs";
import {stopLeftovers} from "./leftovers.mjs";
import {kNotHeld, objectsIn, restoreVariables, runOn, startLockctl} from "./lockctl.mjs";
import {send, stop, waitUntil} from "./processes.mjs";
import {killRenewers, renewersOf} from "./renewers.mjs";
import {input, log, runStep, savedState, warn} from "./runner.mjs";

// lockctl needs this long to leave the wait queue, or to release, only if no server replies.
const kWithdrawalMs = 10_000;

/** @param {Grant} grant @returns {Promise<string>} how the hold ended, if the audit trail still has it */
async function causeOfLoss({client, names, token}) {
  const {output} = await startLockctl(client, ["audit", names[0]]).result;
  const last = objectsIn(output).find((entry) => entry.token === token);
  return last ? ` (${last.what}${last.why ? `: ${last.why}` : ""})` : "";
}

/** @param {Grant} grant @param {boolean} isStopped @returns {Promise<string>} "" if the lock was held throughout */
async function problemOf(grant, isStopped) {
  const {code, problem} = await runOn("check", grant);
  const title = grant.names.join(",");
  if (code === 0 && !isStopped) return "";
  if (code === 0) return `the job was stopped, because ${title} was not renewed in time or has reached \`max-hold\``;
  if (code !== kNotHeld) return `cannot confirm that ${title} was held until the end of the job: ${problem}`;
  return `${title} was lost during the job${await causeOfLoss(grant)}; ` +
    "check what the job changed, because another client may have had the lock meanwhile";
}

/** @param {ProcessStatus[]} processes */
function listOf(processes) {
  const shown = processes.slice(0, 10).map(({name, pid}) => `${name} (${pid})`).join(", ");
  return processes.length > 10 ? `${shown} and ${processes.length - 10} more` : shown;
}

/** @param {Grant} grant @returns {Promise<ProcessStatus[]>} the processes that are still running */
async function stopWork({names}) {
  const job = savedState("job");
  return job ? stopLeftovers(job, (found) => log(`stopping ${listOf(found)}, started under ${names.join(",")}`)) : [];
}

/**
 * A token does not tell the entries of a hold apart. lockctl ends its own when the monitor has exited.
 * @param {string} directory
 */
async function leave(directory) {
  const monitor = savedState("monitor");
  if (monitor) send(monitor, "SIGKILL");
  const hasLeft = await waitUntil(() => renewersOf(directory).length === 0, kWithdrawalMs);
  return hasLeft ? {code: 0, problem: ""} : {code: null, problem: "no server has replied"};
}

/**
 * @param {string} directory @param {Grant} grant
 * @param {boolean} wasUsed is true if later steps have run under the lock.
 * @param {boolean} isStopped is true if the monitor has stopped the job.
 * @param {boolean} isCanceled
 */
async function release(directory, grant, wasUsed, isStopped, isCanceled) {
  const title = grant.names.join(",");
  const ending = savedState("ending");
  const remaining = wasUsed ? await stopWork(grant) : [];
  const problem = wasUsed ? await problemOf(grant, isStopped) : "";
  // An owner whose lock is only unconfirmed may still hold it.
  if (ending === "keep" && (!problem || (await runOn("check", grant)).code !== kNotHeld)) {
    if (problem) throw new Error(problem);
    return log(`${title} stays held by its owner`);
  }
  // This step has stopped the work itself, and is no part of the process of `--while-pid`.
  const flags = ["--now", ...wasUsed && (isStopped || isCanceled) ? ["--canceled"] : []];
  // A broken lock is released too, because it stays blocked until its holder confirms that it has stopped.
  const released = remaining.length > 0 ? {code: null, problem: `cannot stop ${listOf(remaining)}`} :
    ending === "leave" ? await leave(directory) : await runOn("release", grant, flags);
  if (problem) throw new Error(problem);
  if (released.code !== 0 && ending === "release for owner")
    throw new Error(`cannot release ${title}, which stays held by its owner: ${released.problem}`);
  if (released.code !== 0) warn(`cannot release ${title}, which is free when its lease expires: ${released.problem}`);
  else if ((await runOn("check", grant)).code !== 0) log(`released ${title}`);
  else log(`released ${title} once; it stays held because the job has also acquired it elsewhere`);
}

runStep(async () => {
  const directory = savedState("directory");
  if (!directory) return;
  const isCanceled = input("job-status") === "cancelled";
  restoreVariables();
  // The signal of a cancellation does not reach a step in a container, so lockctl can still be waiting.
  const waiter = savedState("waiter");
  if (waiter) await stop(waiter, kWithdrawalMs);
  const used = savedState("grant");
  const grant = used ?? readGrant(directory);
  const isStopped = wasStopped(directory);
  // The monitor may be creating a file.
  rmSync(directory, {recursive: true, force: true, maxRetries: 1});
  try {
    if (grant) await release(directory, grant, used !== null, isStopped, isCanceled);
  } finally {
    killRenewers(directory);
  }
});
