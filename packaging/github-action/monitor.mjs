// Stands for the job towards lockctl, and stops the running step when the lock is at risk. It then lets the lease
// expire, as it does if the runner dies, or keeps a broken lock blocked until the post step. A release would be too
// early, because a step may still be running.
import {existsSync} from "node:fs";
import {markStopped, readGrant} from "./grants.mjs";
import {stopSteps} from "./leftovers.mjs";
import {kNotHeld, runOn} from "./lockctl.mjs";
import {isRunning, waitUntil} from "./processes.mjs";
import {killRenewers, renewersOf} from "./renewers.mjs";

const kCheckIntervalMs = 5000;
// lockctl sends SIGTERM at least 5 s or a third of the lease before the lease ends.
const kGraceMs = 4000;
const kGraceShare = 1 / 4;

let isAtRisk = false;
process.on("SIGTERM", () => isAtRisk = true);
// A step that runs `pkill node` must not end the hold.
process.title = "lock-monitor";
/** @type {Watch & {runner: ProcessId | null, stepParent: number}} */
const {directory, job, stopsJob, hasOwner, runner, stepParent} = JSON.parse(process.argv[2]);

// The lock of an owner has no renewer. The post step removes the directory before it releases.
async function mayBeHeld() {
  const grant = readGrant(directory);
  if (renewersOf(directory).length > 0) return true;
  if (!grant) return existsSync(directory);
  return hasOwner && (await runOn("check", grant)).code !== kNotHeld;
}

const isJobRunning = () => !runner || isRunning(runner);

/**
 * Steps with `if: failure()` or `always()` still run. The release of the post step ends the block, and this loop.
 * @param {Grant} grant
 */
async function keepBlocked(grant) {
  const ttlMs = grant.ttl_ms;
  const isOver = () => runner ? !isRunning(runner) : !existsSync(directory);
  if (!ttlMs) return;
  while ((await runOn("renew", grant, ["--stopping", `--ttl=${ttlMs}ms`])).code !== kNotHeld &&
    !await waitUntil(isOver, ttlMs / 3));
}

while (!await waitUntil(() => isAtRisk || !isJobRunning(), kCheckIntervalMs) && await mayBeHeld());
// This also keeps lockctl from killing the monitor, which may have to wait for the next step.
killRenewers(directory);
const grant = readGrant(directory);
if (stopsJob && grant && markStopped(directory)) {
  const graceMs = Math.min(kGraceMs, (grant.ttl_ms || Infinity) * kGraceShare);
  await Promise.all([keepBlocked(grant),
    stopSteps(job, stepParent, graceMs, () => isJobRunning() && existsSync(directory))]);
}
