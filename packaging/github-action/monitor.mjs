// Stands for the job towards lockctl, and stops the running step when the lock is at risk. It then lets the lease
// expire, as it does if the runner dies. A release would be too early, because a step may still be running.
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
while (!await waitUntil(() => isAtRisk || !isJobRunning(), kCheckIntervalMs) && await mayBeHeld());
// This also keeps lockctl from killing the monitor, which may have to wait for the next step.
killRenewers(directory);
const grant = readGrant(directory);
if (stopsJob && grant && markStopped(directory)) {
  const graceMs = Math.min(kGraceMs, (grant.ttl_ms || Infinity) * kGraceShare);
  await stopSteps(job, stepParent, graceMs, () => isJobRunning() && existsSync(directory));
}
