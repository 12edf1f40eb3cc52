// The post step releases the lock, and fails the job if the lock was not held until now.
import {rmSync} from "node:fs";
import {readGrant} from "./grants.mjs";
import {objectsIn, startLockctl} from "./lockctl.mjs";
import {stop} from "./processes.mjs";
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

runStep(async () => {
  const directory = savedState("directory");
  if (!directory) return;
  // The signal of a cancellation does not reach a step in a container, so lockctl can still be waiting.
  const waiter = savedState("waiter");
  if (waiter) await stop(waiter, kWithdrawalMs);
  const used = savedState("grant");
  const grant = used ?? readGrant(directory);
  rmSync(directory, {recursive: true, force: true});
  if (!grant) return;

  const problem = used ? await problemOf(used) : "";
  // A broken lock is released too, because it stays blocked until its holder confirms that it has stopped.
  const released = await runOn("release", grant);
  if (problem) throw new Error(problem);
  const title = grant.names.join(",");
  if (released.code === 0) log(`released ${title}`);
  else warn(`cannot release ${title}, which is free when its lease expires: ${released.problem}`);
});
