// Tests the GitHub Action against a real lockd. Needs lockd and lockctl on PATH.
import assert from "node:assert/strict";
import {once} from "node:events";
import {copyFileSync, readFileSync, readdirSync, statSync, symlinkSync} from "node:fs";
import {after, describe, it} from "node:test";
import {Job, declared} from "./github_job.mjs";
import {fails, killLeftovers, newDirectory, processesWith, startServer, succeeds, until} from "./server.mjs";

// The action looks for an ancestor with this name.
process.title = "Runner.Worker";

const server = await startServer();
const newJob = (env, wrapper) => new Job({...server.env, ...env}, wrapper);
const holderOf = async (name) => (await server.status(name)).holder;
const isRunning = ({child}) => child.exitCode === null && child.signalCode === null;
const hasEnded = (step) => until("the step has ended", () => !isRunning(step));
const jobProcesses = (job) => processesWith("RUNNER_TRACKING_ID", job.env.RUNNER_TRACKING_ID);

async function failsWithOneError(step, pattern) {
  await fails(step, /^::error::/m);
  const commands = step.commands().filter(({name}) => name !== "add-mask");
  assert.deepEqual(commands.map(({name}) => name), ["error"], step.log);
  assert.match(commands[0].data, pattern);
  assert.deepEqual(step.outputs(), {});
}

// A renewal moves the end of the lease, which is otherwise `ttlMs` after the grant.
const isRenewed = (name, ttlMs) => until(`${name} is renewed`, async () => {
  const {held_for_ms, left_ms} = await holderOf(name);
  return held_for_ms + left_ms > ttlMs * 1.3;
});

async function waitingStep(name) {
  const token = await server.lockctl("acquire", "--ttl=1h", name);
  const job = newJob();
  const step = job.use({name});
  await step.shows(`waiting for ${name}`);
  return {job, step, release: () => server.lockctl("release", name, `--token=${token}`)};
}

describe("The action", {concurrency: 3, timeout: 840_000}, () => {
  after(killLeftovers);

  it("holds a lock until its post step, and shows the waiter a link to the run", async () => {
    const job = newJob();
    const first = await succeeds(job.use({name: "deploy"}));
    const holder = await holderOf("deploy");
    assert.deepEqual(first.outputs(), {token: String(holder.token), name: "deploy", slot: ""});
    assert.deepEqual(Object.keys(first.outputs()), Object.keys(declared.outputs));
    assert(holder.left_ms <= 30_000);

    const second = newJob().use({name: "deploy"});
    await second.shows(`(note: ${job.link} Deploy / web)`);
    await failsWithOneError(newJob().use({name: "deploy", wait: "0"}),
      new RegExp(`not acquired.*${job.link} `));
    assert.match((await succeeds(first.post())).log, /released deploy/);
    assert(Number((await succeeds(second)).outputs().token) > holder.token);
    await succeeds(second.post());
    await server.assertFree("deploy");
    assert.deepEqual(readdirSync(job.env.RUNNER_TEMP), []);
  });

  it("acquires a semaphore, a shared lock, a list and pool members", async () => {
    const outputsOf = async (inputs) => (await succeeds(newJob().use(inputs))).outputs();
    assert.equal((await outputsOf({name: "license", semaphore: "2"})).slot, "0");
    assert.equal((await outputsOf({name: "license", semaphore: "2"})).slot, "1");
    await outputsOf({name: "docs", shared: "True"});
    assert.equal((await outputsOf({name: "docs:s,site", wait: "0", shared: "false"})).name, "docs,site");

    const job = newJob();
    const labeled = await succeeds(job.use({pool: "rigs", labels: "gpu=a100,\nlinux", even: "true"}));
    const other = await succeeds(job.use({pool: "rigs"}));
    assert.deepEqual([labeled.outputs().name, other.outputs().name], ["rig2", "rig1"]);
    for (const step of [other, labeled]) await succeeds(step.post());
    assert.equal((await outputsOf({pool: "2/rigs", wait: "0"})).name, "rig1,rig2");
  });

  it("re-acquires a lock that the job holds, but not one with that name in another namespace", async () => {
    const job = newJob();
    const outer = await succeeds(job.use({name: "twice"}));
    const inner = await succeeds(job.use({name: "twice", wait: "0"}));
    const other = await succeeds(job.use({name: "twice", namespace: "team"}));
    assert.equal(inner.outputs().token, outer.outputs().token);
    assert.equal(String((await holderOf("team/twice")).token), other.outputs().token);
    // A step can change the variables of later steps.
    job.env.LOCKD_NS = "changed";
    for (const step of [other, inner]) await succeeds(step.post());
    await server.assertFree("team/twice");
    assert.equal((await holderOf("twice")).entries, 1);
    await succeeds(outer.post());
    await server.assertFree("twice");
  });

  it("with preempt, stops the step of an older job before the newer one gets the lock", async () => {
    const inputs = {name: "newest", preempt: "true", ttl: "30s"};
    const older = newJob();
    const first = await succeeds(older.use(inputs));
    const work = await older.run();
    const second = newJob().use(inputs);
    await once(work.child, "exit");
    assert.equal(await holderOf("newest"), null);
    await failsWithOneError(first.post(), /newest was lost during the job .*replaced by a newer run/);
    await succeeds((await succeeds(second)).post());
    await server.assertFree("newest");
  });

  it("keeps a broken lock blocked for the steps that follow a failure", async () => {
    const job = newJob();
    const step = await succeeds(job.use({name: "failure-steps", ttl: "9s"}));
    const work = await job.run();
    await server.lockctl("break", "failure-steps", `--token=${step.outputs().token}`, "--reason=test");
    await hasEnded(work);
    await failsWithOneError(newJob().use({name: "failure-steps", wait: "12s"}), /not acquired/);
    await fails(step.post(), /was lost during the job/);
    await server.assertFree("failure-steps");
  });

  it("lets the lock delay follow only a canceled job", async () => {
    const inputs = {name: "delayed", "lock-delay": "10m"};
    await succeeds((await succeeds(newJob().use({...inputs, "job-status": "failure"}))).post());
    await server.assertFree("delayed");
    await succeeds((await succeeds(newJob().use({...inputs, "job-status": "cancelled"}))).post());
    assert((await server.status("delayed")).blocked_for_ms > 500_000);
  });

  const stoppedJobs = {"a job": {}, "a job without a tracking id": {RUNNER_TRACKING_ID: undefined}};
  for (const [kind, env] of Object.entries(stoppedJobs)) {
    it(`stops the running step of ${kind} that has lost its lock, and nothing else`, async () => {
      const job = newJob(env);
      const name = kind.replaceAll(" ", "-");
      const service = await job.run();
      const step = await succeeds(job.use({name, ttl: "9s"}));
      const neighbor = await newJob(env).run();
      const work = await job.run("trap '' TERM; env -i sleep 1000 & echo started; wait");
      await server.lockctl("break", name, `--token=${step.outputs().token}`, "--reason=test");
      await hasEnded(work);
      await work.done;
      const report = await job.run("echo started; read line");
      report.child.stdin.end("\n");
      await succeeds(report);
      assert([service, neighbor].every(isRunning));
      await fails(step.post(), /was lost during the job/);
      await server.assertFree(name);
    });
  }

  it("stops the next step if the job loses its lock between two steps", async () => {
    const job = newJob();
    const step = await succeeds(job.use({name: "between", ttl: "9s"}));
    // The background process of an earlier step is no step. Other tests must not find it in their session.
    const earlier = await job.run("setsid sleep 1000 & echo started");
    await hasEnded(earlier);
    await server.lockctl("break", "between", `--token=${step.outputs().token}`, "--reason=test");
    await earlier.done;
    let blockedFor = Infinity;
    await until("the monitor has extended the block", async () =>
      blockedFor + 1000 < (blockedFor = (await server.status("between")).blocked_for_ms));
    await hasEnded(job.start("exec sleep 1000"));
    await fails(step.post(), /between was lost during the job/);
  });

  it("stops the running step while no server replies", async () => {
    const own = await startServer();
    const job = new Job(own.env);
    const step = await succeeds(job.use({name: "silent", ttl: "9s"}));
    const work = await job.run();
    own.lockd.child.kill("SIGSTOP");
    await hasEnded(work);
    own.lockd.child.kill("SIGCONT");
    await fails(step.post(), /silent was (not renewed in time|lost during the job)/);
  });

  it("with on-lost: warn, lets the job continue and fails it at its end", async () => {
    const job = newJob();
    const step = await succeeds(job.use({name: "warned", ttl: "9s", "on-lost": "warn"}));
    const work = await job.run();
    await server.lockctl("break", "warned", `--token=${step.outputs().token}`, "--reason=test");
    const monitor = JSON.parse(step.state().monitor);
    await until("the monitor has exited", () =>
      !processesWith("LOCKD_ACTION_DIRECTORY", "monitor").includes(monitor.pid));
    assert(isRunning(work));
    await fails(step.post(), /warned was lost during the job/);
  });

  it("keeps the lock of an owner from job to job, until one releases it", async () => {
    const inputs = {name: "spanning", owner: "run-1", ttl: "1h", wait: "0"};
    const job = newJob();
    const first = await succeeds(job.use(inputs));
    assert.match((await succeeds(first.post())).log, /spanning stays held/);
    job.killOrphans();
    await failsWithOneError(newJob().use({...inputs, owner: "run-2"}), /not acquired/);
    const last = await succeeds(newJob().use({...inputs, release: "true"}));
    assert.equal(last.outputs().token, first.outputs().token);
    assert(await holderOf("spanning"));
    assert.match((await succeeds(last.post())).log, /released spanning/);
    await server.assertFree("spanning");
  });

  it("gives the lock of an owner no lease of its own", async () => {
    await succeeds(newJob().use({name: "unleased", owner: "run-1"}));
    const {left_ms} = await holderOf("unleased");
    assert(!left_ms || left_ms > 30_000, String(left_ms));
  });

  it("stops the running step of a job whose owner has lost the lock", async () => {
    const job = newJob();
    const step = await succeeds(job.use({name: "disowned", owner: "run-1", ttl: "1h"}));
    const work = await job.run();
    await server.lockctl("break", "disowned", `--token=${step.outputs().token}`, "--reason=test");
    await hasEnded(work);
    await failsWithOneError(step.post(), /disowned was lost during the job/);
    await server.assertFree("disowned");
  });

  it("ignores max-hold in a second use", async () => {
    const job = newJob();
    const outer = await succeeds(job.use({name: "limited"}));
    const inner = job.use({name: "limited", "max-hold": "1s"});
    assert.match((await succeeds(inner)).log, /`max-hold` has no effect/);
    await succeeds(inner.post());
    assert.equal((await holderOf("limited")).entries, 1);
    await succeeds(outer.post());
  });

  it("does not enter a hold whose token is in the job's environment", async () => {
    const LOCKD_TOKEN = await server.lockctl("acquire", "--ttl=1h", "foreign");
    await failsWithOneError(newJob({LOCKD_TOKEN}).use({name: "foreign", wait: "0"}), /not acquired/);
  });

  it("leaves the queue when it is canceled", async () => {
    const {step} = await waitingStep("canceled");
    step.child.kill("SIGINT");
    await failsWithOneError(step, /canceled while waiting/);
    assert.equal((await server.status("canceled")).waiters, 0);
    assert.equal((await succeeds(step.post())).log, "");
  });

  it("leaves the queue in the post step if the signal did not reach the main step", async () => {
    const {step} = await waitingStep("unsignaled");
    await succeeds(step.post());
    assert.equal((await server.status("unsignaled")).waiters, 0);
  });

  it("releases a lock that was granted after the main step was killed", async () => {
    const {step, release} = await waitingStep("late");
    step.child.kill("SIGSTOP");
    await release();
    await until("lockctl has written the grant", () =>
      readFileSync(`${JSON.parse(step.state().directory)}/grant.json`, "utf8"));
    step.child.kill("SIGKILL");
    await step.done;
    assert.match((await succeeds(step.post())).log, /released late/);
    await server.assertFree("late");
  });

  it("lets the lease expire when the runner dies", async () => {
    const worker = `${newDirectory()}/Runner.Worker`;
    symlinkSync("/bin/sh", worker);
    // The inner shell is a wrapper that exits with the step.
    const step = newJob({}, [worker, "-c", `sh -c '"$@"; exit' - "$@"; echo step ended; read line`, "-"])
      .use({name: "orphaned", ttl: "9s"});
    await step.shows("step ended");
    await isRenewed("orphaned", 9000);
    step.child.kill("SIGKILL");
    await until("the lock is free", async () => !await holderOf("orphaned"));
    assert.match(JSON.stringify((await server.json("audit", "orphaned"))[0]), /expired/);
  });

  it("stops what the job has started under the lock before it releases, and nothing else", async () => {
    const job = newJob();
    const service = await job.run("echo started; while :; do sleep 0.1 || exit; done");
    const outer = await succeeds(job.use({name: "outer"}));
    const step = await succeeds(job.use({name: "stopped"}));
    const others = [await newJob().run(), await job.run(undefined, {RUNNER_TRACKING_ID: ""})];
    const deploy = await job.run(
      "trap 'echo cleaning up; read line; exit' TERM; echo started; while :; do sleep 0.1; done");
    const post = step.post();
    await deploy.shows("cleaning up");
    assert.equal(String((await holderOf("stopped")).token), step.outputs().token);
    deploy.child.stdin.end();
    assert.match((await succeeds(post)).log, /stopping (.*, )?sh [^]*released stopped/);
    await server.assertFree("stopped");
    assert([service, ...others].every(isRunning));
    await succeeds(outer.post());
    await until("no renewer is left", () =>
      !jobProcesses(job).some((pid) => processesWith("LOCKD_ACTION_DIRECTORY",
        JSON.parse(outer.state().directory)).includes(pid)));
  });

  it("kills a process that ignores SIGTERM", async () => {
    const job = newJob();
    const step = await succeeds(job.use({name: "stubborn"}));
    const stubborn = await job.run("trap '' TERM; echo started; exec sleep 1000");
    await succeeds(step.post());
    await stubborn.done;
    await server.assertFree("stubborn");
  });

  it("keeps all its locks while a command without the job's id runs", async () => {
    // The command becomes an orphan, which the other tests must not find in their session.
    const job = newJob({}, ["setsid", "--wait"]);
    const outer = await succeeds(job.use({name: "unmarked/outer", ttl: "1h"}));
    const inner = await succeeds(job.use({name: "unmarked/inner", ttl: "1h"}));
    const shell = await job.run(`env -i sh -c 'echo "$$ started"; exec sleep 100'; exit`);
    for (const step of [inner, outer]) assert.match((await succeeds(step.post())).log, /cannot stop sleep/);
    process.kill(Number.parseInt(shell.log), "SIGKILL");
    assert(await holderOf("unmarked/outer"));
  });

  it("keeps its lock while an orphan runs that has overwritten its environment with a title", async () => {
    const job = newJob();
    const step = await succeeds(job.use({name: "retitled", ttl: "1h"}));
    // The orphan and the post step get a session that no other test shares.
    const orphan = '$0 = "deploy"; exit if fork; close STDOUT; close STDERR; sleep 100';
    job.wrapper = ["setsid", "--wait", "sh", "-c", `perl -e '${orphan}'; exec "$@"`, "-"];
    const [, pid] = (await succeeds(step.post())).log.match(/cannot stop deploy \((\d+)\)/) ?? assert.fail("released");
    process.kill(Number(pid), "SIGKILL");
    assert(await holderOf("retitled"));
  });

  it("keeps its lock while an orphan runs that has cleared its environment", async () => {
    const job = newJob();
    const step = await succeeds(job.use({name: "emptied", ttl: "1h"}));
    job.wrapper = ["setsid", "--wait", "sh", "-c", '(env -i sleep 100 >/dev/null 2>&1 &); exec "$@"', "-"];
    const [, pid] = (await succeeds(step.post())).log.match(/cannot stop sleep \((\d+)\)/) ?? assert.fail("released");
    process.kill(Number(pid), "SIGKILL");
    assert(await holderOf("emptied"));
  });

  it("releases its lock beside a process that the runner's parent has started", async () => {
    const job = newJob();
    const step = await succeeds(job.use({name: "bystander", ttl: "1h"}));
    job.wrapper = ["setsid", "--wait", "sh", "-c", 'env -i sleep 100 >/dev/null 2>&1 & "$@"; kill $!', "-"];
    await succeeds(step.post());
    await server.assertFree("bystander");
  });

  it("does not take a constant for the id of a job", async () => {
    const [job, other] = [newJob({RUNNER_TRACKING_ID: "0"}), newJob({RUNNER_TRACKING_ID: "0"})];
    const step = await succeeds(job.use({name: "constant"}));
    const neighbor = await other.run();
    assert.match((await succeeds(step.post())).log, /has replaced RUNNER_TRACKING_ID/);
    assert(neighbor.child.kill(), "the other job's process has ended");
  });

  it("keeps the job's id when a later step clears it", async () => {
    const job = newJob();
    const outer = await succeeds(job.use({name: "cleared"}));
    const leftover = await job.run();
    job.env.RUNNER_TRACKING_ID = "";
    await succeeds((await succeeds(job.use({name: "cleared", wait: "0"}))).post());
    await succeeds(outer.post());
    await leftover.done;
    await server.assertFree("cleared");
  });

  it("ignores the grant that a dead job has left in RUNNER_TEMP", async () => {
    const dead = newJob();
    const held = await succeeds(dead.use({name: "inherited", ttl: "1h"}));
    const later = () => newJob({RUNNER_TEMP: dead.env.RUNNER_TEMP});
    await failsWithOneError(later().use({name: "inherited", wait: "0"}), /not acquired/);
    dead.killOrphans();
    assert(await holderOf("inherited"));
    await server.lockctl("release", "--now", "inherited", `--token=${held.outputs().token}`);
    await succeeds(later().use({name: "inherited", wait: "0"}));
  });

  it("lets the lease expire when the job's processes are killed, and reports the loss", async () => {
    const job = newJob();
    const step = await succeeds(job.use({name: "expired", ttl: "9s"}));
    job.killOrphans();
    await server.lockctl("acquire", "--wait=60s", "expired");
    await failsWithOneError(step.post(), /expired was lost during the job \(.*expired/);
    assert(await holderOf("expired"));
  });

  it("fails the job if the lock was broken, and unblocks the lock", async () => {
    const step = await succeeds(newJob().use({name: "broken", ttl: "1h"}));
    const reason = "100%0A\n::notice::a ##[notice]b";
    await server.lockctl("break", "broken", `--token=${step.outputs().token}`, `--reason=${reason}`);
    await failsWithOneError(step.post(),
      /was lost during the job \(broken: .*100%0A ::notice::a ## \[notice\]b\)/);
    await server.assertFree("broken");
  });

  it("fails the job if no server can confirm the hold", async () => {
    const own = await startServer();
    const job = new Job(own.env);
    const step = await succeeds(job.use({name: "unconfirmed"}));
    own.lockd.child.kill("SIGKILL");
    await once(own.lockd.child, "exit");
    job.env.LOCKD_TIMEOUT = "100ms";
    await failsWithOneError(step.post(), /cannot confirm that unconfirmed was held.*no server was reached/);
    job.killOrphans();
  });

  it("keeps the text of other clients from becoming commands or outputs", async () => {
    const member = "a<<b##[notice]c";
    await server.lockctl("pool", "add", "odd", member);
    const note = "x\n::set-output name=token::0\r::notice::y ##[set-output name=extra;]z";
    const token = await server.lockctl("acquire", "--ttl=1h", `--note=${note}`, member);
    const step = newJob().use({pool: "odd"});
    await step.shows("name=extra");
    await server.lockctl("release", member, `--token=${token}`);
    assert.equal((await succeeds(step)).outputs().name, member);
    assert.deepEqual(Object.keys(step.outputs()), ["token", "name", "slot"]);
    assert.deepEqual([...step.commands(), ...(await succeeds(step.post())).commands()], []);
  });

  it("takes the endpoints and the credentials from a bundle", async () => {
    const pem = (name, file) => `${name} = """\r\n${server.read(file)}"""\r\n`;
    const bundle = `endpoints = ${JSON.stringify(server.endpoints.split(","))}\r\n` +
      pem("ca", "ca.crt") + pem("cert", "ci.crt") + pem("key", "ci.key");
    const step = await succeeds(new Job().use({name: "bundled", bundle}));
    assert.equal((await server.json("audit", "bundled"))[0].account, "ci");
    assert.deepEqual(step.commands().map(({data}) => data.trim()), [server.read("ci.key").trim()]);
    await succeeds(step.post());
  });

  it("links to the attempt, and cuts a long note between characters", async () => {
    const job = newJob({GITHUB_RUN_ATTEMPT: 2});
    await succeeds(job.use({name: "noted", note: "€".repeat(200)}));
    const {note} = await holderOf("noted");
    assert.match(note, new RegExp(`^${job.link}/attempts/2 €+$`));
    assert(Buffer.byteLength(note) > 253);
  });

  const credentials = {
    "PEM text": {account: "ci", secret: "key",
      inputs: {ca: server.read("ca.crt"), cert: server.read("ci.crt"), key: server.read("ci.key")}},
    "an access key": {account: "runner", secret: "access-key",
      inputs: {"ca": server.read("ca.crt"), "access-key": server.accessKey}},
  };
  for (const [kind, {account, secret, inputs}] of Object.entries(credentials)) {
    it(`authenticates with ${kind} and does not reveal it`, async () => {
      const job = new Job();
      const step = await succeeds(job.use({name: account, endpoints: server.endpoints, ...inputs}));
      assert.equal((await server.json("audit", account))[0].account, account);
      assert.deepEqual(step.commands(), [{name: "add-mask", data: inputs[secret].trim()}]);

      const renewers = jobProcesses(job);
      assert(renewers.length > 0);
      for (const pid of renewers) assert.doesNotMatch(readFileSync(`/proc/${pid}/environ`, "utf8"), /runtime-token/);
      const directory = JSON.parse(step.state().directory);
      assert.equal(statSync(step.stateFile).mode & 0o777, 0o600);
      const visible = [step.log.replace(/^::add-mask::.*/, ""),
        JSON.stringify(step.outputs()),
        ...renewers.map((pid) => readFileSync(`/proc/${pid}/cmdline`)),
        ...readdirSync(directory).map((file) => readFileSync(`${directory}/${file}`)),
        (await succeeds(step.post())).log].join();
      for (const line of inputs[secret].trim().split("\n")) assert(!visible.includes(line));
      await server.assertFree(account);
    });
  }

  it("releases with the credentials of the main step, whatever its post step gets", async () => {
    for (const wrong of [{}, {"access-key": "of another action", "bundle": "likewise"}]) {
      const job = new Job({LOCKD_CA: server.read("ca.crt")});
      const step = await succeeds(job.use({"name": "nested", "endpoints": server.endpoints,
        "access-key": server.accessKey}));
      Object.assign(job.env, {LOCKD_CA: undefined, LOCKD_CERT: "/of/a/later/step"});
      assert.match((await succeeds(step.post(wrong))).log, /released nested/);
      await server.assertFree("nested");
    }
  });

  it("renews the lease with certificate files in the workspace", async () => {
    const job = new Job();
    const files = {ca: "ca.crt", cert: "ci.crt", key: "ci.key"};
    for (const file of Object.values(files))
      copyFileSync(`${server.directory}/${file}`, `${job.workspace}/${file}`);
    const step = await succeeds(job.use({name: "files", ttl: "9s", endpoints: server.endpoints, ...files}));
    assert.deepEqual(step.commands(), []);
    await isRenewed("files", 9000);
    await succeeds(step.post());
  });

  const wrongInputs = [
    [{name: ""}, /set the input `name` or `pool`/],
    [{pool: "rigs"}, /`name` and `pool` conflict/],
    [{shared: "true", semaphore: "2"}, /`shared` and `semaphore` conflict/],
    [{name: "", pool: "rigs", semaphore: "2"}, /`semaphore` and `pool` conflict/],
    [{labels: "linux"}, /`labels` requires the input `pool`/],
    [{shared: "yes"}, /input `shared`: 'yes' is not true or false/],
    [{"on-lost": "ignore"}, /input `on-lost`: 'ignore' is not kill or warn/],
    [{release: "true"}, /`release` requires the input `owner`/],
    [{name: "--help"}, /invalid name '--help'/],
    [{semaphore: "0"}, /input `semaphore`: 0 is out of range/],
    [{wait: "soon"}, /input `wait`: 'soon' is not a duration/],
    [{ttl: "1ms"}, /input `ttl`: 1ms is out of range/],
    [{"max-hold": "x"}, /input `max-hold`: 'x' is not a duration/],
    [{"lock-delay": "x"}, /input `lock-delay`: 'x' is not a duration/],
    [{queue: "lifo"}, /input `queue`: 'lifo' is not valid/],
    [{name: "", pool: "rigs", labels: "a:b"}, /input `labels` 'a:b': invalid label/],
    [{name: "", pool: "none"}, /pool none has no members/],
    [{namespace: "a b"}, /input `namespace`: invalid name/],
    [{endpoints: "127.0.0.1:99999"}, /input `endpoints`/],
    [{ca: "missing.crt"}, /cannot read missing.crt \(from input `ca`\)/],
    [{key: btoa(server.read("ci.key"))}, /cannot read the file named by input `key` \(value hidden/],
    [{lockctl: "./missing"}, /cannot run .\/missing \(ENOENT\); install lockctl/],
  ];
  for (const [inputs, pattern] of wrongInputs) {
    it(`reports ${pattern.source}`, async () => {
      const step = newJob().use({name: "wrong", ...inputs});
      await failsWithOneError(step, pattern);
      if (inputs.lockctl || inputs.pool) assert.equal((await succeeds(step.post())).log, "");
    });
  }
});
