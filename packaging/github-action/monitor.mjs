// Lets the lease expire if the runner dies. A release would be too early, because a step may still be running.
import {isRunning, waitUntil} from "./processes.mjs";
import {killRenewers, renewersOf} from "./renewers.mjs";

const kCheckIntervalMs = 5000;

// A step that runs `pkill node` must not end the hold.
process.title = "lock-monitor";
const {runner, directory} = JSON.parse(process.argv[2]);
// One check can miss a renewer that is just starting.
for (let misses = 0; misses < 2 && isRunning(runner);) {
  await waitUntil(() => !isRunning(runner), kCheckIntervalMs);
  misses = renewersOf(directory).length > 0 ? 0 : misses + 1;
}
killRenewers(directory);
