// The main step acquires the lock. lockctl leaves a process that renews the lease while the job runs.
import {createGrantFile, findGrant, readGrant} from "./grants.mjs";
import {clientOfInputs, environmentOf, maskSecrets, saveVariables, startLockctl} from "./lockctl.mjs";
import {ownProcess, statusOf, trackingIdOf} from "./processes.mjs";
import {kUseVariable, startMonitor} from "./renewers.mjs";
import {isTrue, reentryArguments, requestArguments, requestedNames, stopsAtLoss} from "./request.mjs";
import {input, log, runStep, saveState, setOutput} from "./runner.mjs";

runStep(async () => {
  maskSecrets();
  if (process.platform !== "linux") throw new Error("lockctl runs only on Linux; use a Linux runner");
  let request = requestArguments();
  const client = clientOfInputs();
  const stopsJob = stopsAtLoss();
  const hasOwner = input("owner") !== "";
  // A job that requests a lock twice re-acquires it, instead of waiting for itself.
  const earlier = !hasOwner && findGrant(client, requestedNames());
  if (earlier) request = reentryArguments(request, earlier.token);

  const {directory, descriptor} = createGrantFile(client, requestedNames());
  saveVariables(client);
  saveState("directory", directory);
  const {RUNNER_TEMP = "", GITHUB_RUN_ID = ""} = process.env;
  const job = {id: trackingIdOf(ownProcess()), since: ownProcess().started, variables: {RUNNER_TEMP, GITHUB_RUN_ID}};
  saveState("job", job);
  saveState("ending", earlier ? "leave" : !hasOwner ? "release" : isTrue("release") ? "release for owner" : "keep");
  // The monitor checks the lock of an owner itself. Otherwise lockctl sends it SIGTERM when the lock is at risk.
  const monitor = startMonitor({directory, job, stopsJob, hasOwner}, environmentOf(client));
  saveState("monitor", monitor);
  const renewal = hasOwner ? [] : [`--while-pid=${monitor.pid}`, `--on-lost=${stopsJob ? "kill" : "warn"}`];
  const {child, result} = startLockctl(client, ["--verbose", "acquire", ...renewal, ...request], descriptor,
    {[kUseVariable]: directory});
  // The runner signals only this process when the job is canceled. lockctl then leaves the wait queue.
  let isCanceled = false;
  for (const event of ["SIGINT", "SIGTERM", "exit"]) process.on(event, () => isCanceled = child.kill());
  const waiter = child.pid && statusOf(child.pid);
  if (waiter) saveState("waiter", waiter);

  const {code, problem} = await result;
  const grant = readGrant(directory);
  if (code !== 0 || !grant) throw new Error(isCanceled ? "canceled while waiting for the lock" : problem);
  saveState("grant", grant);
  const {names, token, slots} = grant;
  setOutput("token", String(token));
  setOutput("name", names.join(","));
  setOutput("slot", slots ? names.map((name) => slots[name]).join(",") : "");
  log(`acquired ${names.join(",")} with token ${token}`);
});
