// The post step stops what still runs under the lock, and releases it. It fails the job if the lock was not held
// until then.
import {rmSync} from "node:fs";
import {readGrant} from "./grants.mjs";
import {stopLeftovers} from "./leftovers.mjs";
import {objectsIn, startLockctl} from "./lockctl.mjs";
import {stop} from "./processes.mjs";
import {killRenewers} from "./renewers.mjs";
import {log, runStep, savedState, warn} from "./runner.mjs";

// lockctl needs this long to leave the wait queue only if no server replies.
const kWithdrawalMs = 10_000;
const kNotHeld = 1;

/** @param {"check" | "release"} subcommand @param {Grant} grant */
function runOn(subcommand, {client, names, token}) {
  return startLockctl(client, ["--quiet", subcommand, `--token=${token}`, names[0]]).result;
}

/** @param {Grant} grant @returns {Promise<string>} how the hold ended, if the audit trail still has it */
async function causeOfLoss({client, names, token}) {
  const {output} = await startLockctl(client, ["audit", names[0]]).result;
  const last = objectsIn(output).find((entry) => entry.token === token);
  return last ? ` (${last.what}${last.why ? `: ${last.why}` : ""})` : "";
}

/** @param {Grant} grant @returns {Promise<string>} "" if the lock is still held */
async function problemOf(grant) {
  const {code, problem} = await runOn("check", grant);
  const title = grant.names.join(",");
  if (code === 0) return "";
  if (code !== kNotHeld) return `cannot confirm that ${title} was held until the end of the job: ${problem}`;
  return `${title} was lost during the job${await causeOfLoss(grant)}; ` +
    "check what the job changed, because another client may have had the lock meanwhile";
}

/** @param {ProcessStatus[]} processes */
function listOf(processes) {
  const shown = processes.slice(0, 10).map(({name, pid}) => `${name} (${pid})`).join(", ");
  return processes.length > 10 ? `${shown} and ${processes.length - 10} more` : shown;
}

/** @param {Grant} grant @param {boolean} wasUsed is true if later steps have run under the lock. */
async function release(grant, wasUsed) {
  const title = grant.names.join(",");
  const job = savedState("job");
  const remaining = wasUsed && job !== null ?
    await stopLeftovers(job, (found) => log(`stopping ${listOf(found)} before ${title} is released`)) : [];
  const problem = wasUsed ? await problemOf(grant) : "";
  // A broken lock is released too, because it stays blocked until its holder confirms that it has stopped.
  const released = remaining.length > 0 ? {code: null, problem: `cannot stop ${listOf(remaining)}`} :
    await runOn("release", grant);
  if (problem) throw new Error(problem);
  if (released.code !== 0) warn(`cannot release ${title}, which is free when its lease expires: ${released.problem}`);
  else if ((await runOn("check", grant)).code !== 0) log(`released ${title}`);
  else log(`released ${title} once; it stays held because the job has also acquired it elsewhere`);
}

runStep(async () => {
  const directory = savedState("directory");
  if (!directory) return;
  // The signal of a cancellation does not reach a step in a container, so lockctl can still be waiting.
  const waiter = savedState("waiter");
  if (waiter) await stop(waiter, kWithdrawalMs);
  const used = savedState("grant");
  const grant = used ?? readGrant(directory);
  rmSync(directory, {recursive: true, force: true});
  try {
    if (grant) await release(grant, used !== null);
  } finally {
    killRenewers(directory);
  }
});
