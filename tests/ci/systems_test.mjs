// Runs the examples of docs/ci.md as they are written. Start it with systems.sh.
import assert from "node:assert/strict";
import {cpSync, existsSync, mkdirSync, readFileSync, renameSync, writeFileSync} from "node:fs";
import {createRequire} from "node:module";
import {dirname} from "node:path";
import {afterEach, beforeEach, describe, it} from "node:test";
import {Job, actionDirectory} from "./github_job.mjs";
import {fails, killLeftovers, newDirectory, root, start, startServer, succeeds, until} from "./server.mjs";

const yaml = createRequire(import.meta.url)("js-yaml");
let server, LOCKD_ENDPOINTS, LOCKD_CA;

// The first line of each example is a comment with the name of its file.
const page = readFileSync(`${root}docs/ci.md`, "utf8");
const examples = [...page.matchAll(/^```(?:yaml|groovy)\n(\S+ (.*)\n[^]*?)^```/gm)];

// Each script waits until the test gives it an exit code. After SIGTERM it waits too, as if it cleaned up.
const kScript = `#!/bin/sh
trap 'echo "$0 is stopping"' TERM
echo "$0 has started: token=$LOCKD_TOKEN lock=$LOCKD_LOCK argument=$1."
until [ -s "$0.code" ]; do sleep 0.05; done
[ -z "$LOCK" ] || { lockctl run -n "$LOCK" -- true && lockctl run -n other -- echo nested locks work; }
exit "$(cat "$0.code")"
`;

function newRepository() {
  const directory = newDirectory();
  for (const [, text, file] of examples) {
    mkdirSync(dirname(`${directory}/${file}`), {recursive: true});
    writeFileSync(`${directory}/${file}`, text);
  }
  cpSync(actionDirectory, `${directory}/.github/actions/lockd`, {recursive: true});
  // The copied action must not depend on the module type of the repository.
  writeFileSync(`${directory}/package.json`, '{"type": "commonjs"}');
  for (const name of ["migrate", "deploy", "test"]) {
    const script = kScript.replaceAll('"$0.code"', `${directory}/${name}.code`);
    writeFileSync(`${directory}/${name}.sh`, script, {mode: 0o755});
  }
  return {directory, finish: (name, code = 0) => writeFileSync(`${directory}/${name}.code`, String(code))};
}

function commitAll(directory) {
  return succeeds(start("sh", ["-ec", `git init -q; git remote add origin https://github.com/acme/shop
    git add .; git -c user.name=test -c user.email=test@example.invalid commit -qm test`], {cwd: directory}));
}

async function gitRepository() {
  const repository = newRepository();
  await commitAll(repository.directory);
  return repository;
}

function startAct(directory, workflow, options = []) {
  return start("act", ["push", `--workflows=${workflow}`, "--platform=self-hosted=-self-hosted",
    "--container-daemon-socket=-", "--no-cache-server", "--secret=GITHUB_TOKEN=", ...options],
  {cwd: directory, env: {ACT_DISABLE_VERSION_CHECK: 1, DOCKER_HOST: `unix://${directory}/no-docker`}});
}

// Each system starts a job of its example, and returns it with `finish`, `cancel` and the link in its note.
const systems = {
  async "GitHub Actions under act"(name) {
    const {directory, finish} = await gitRepository();
    const run = startAct(directory, `.github/workflows/${name}.yml`, [`--secret=LOCKD_ACCESS_KEY=${server.accessKey}`,
      `--var=LOCKD_ENDPOINTS=${LOCKD_ENDPOINTS}`, `--var=LOCKD_CA=${server.read("ca.crt")}`]);
    const link = "https://github.com/acme/shop/actions/runs/1";
    return Object.assign(run, {finish, link, cancel: () => run.child.kill("SIGINT")});
  },

  // The wrapper and the signal are those of shells/bash.go and helpers/process in GitLab Runner.
  async "GitLab CI"(name, prepare = () => {}) {
    const {directory, finish} = newRepository();
    prepare({directory});
    const jobs = yaml.load(readFileSync(`${directory}/.gitlab-ci.yml`, "utf8"));
    const {before_script = [], script, variables} = {...jobs[jobs[name].extends], ...jobs[name]};
    const lines = [...before_script, ...script];
    for (const line of lines) assert.equal(typeof line, "string");
    const link = "https://gitlab.example/acme/shop/-/jobs/7";
    const run = start("bash", [], {cwd: directory, detached: true, env: {
      ...variables, LINES_OF_JOB: lines.join("\n"), CI_JOB_URL: link, CI_JOB_NAME: name,
      LOCKD_ENDPOINTS, LOCKD_CA, LOCKD_ACCESS_KEY: server.accessKey}});
    run.child.stdin.end(`trap 'exit 1' TERM; set -o pipefail -o errexit
      (trap 'exit 1' TERM; eval "$LINES_OF_JOB") </dev/null
      exit 0\n`);
    return Object.assign(run, {finish, link, cancel: () => process.kill(-run.child.pid, "SIGTERM")});
  },

  async "Jenkins"(name, prepare = () => {}) {
    const {directory, finish} = newRepository();
    prepare({directory});
    // The Jenkinsfile has the stages of both jobs.
    for (const other of name === "test" ? ["migrate", "deploy"] : ["test"]) finish(other);
    const link = "https://jenkins.example/job/shop/7/";
    const run = start("groovy", [`${root}tests/ci/jenkins_steps.groovy`], {cwd: directory, env: {
      JAVA_OPTS: "-XX:TieredStopAtLevel=1", BUILD_URL: link, JOB_NAME: "shop", LOCKD_ENDPOINTS,
      CREDENTIAL_lockd_ca: LOCKD_CA, CREDENTIAL_lockd_access_key: server.accessKey}});
    return Object.assign(run, {finish, link, cancel: () => run.child.stdin.write("\n")});
  },
};

const holderOf = async (name) => (await server.status(name)).holder;

describe("The examples", {timeout: 600_000}, () => {
  beforeEach(async () => {
    server = await startServer();
    ({LOCKD_ENDPOINTS, LOCKD_CA} = server.env);
  });
  afterEach(killLeftovers);

  it("pass actionlint, as does this repository's workflow", async () => {
    const {directory} = await gitRepository();
    assert(existsSync(`${directory}/.github/workflows/deploy.yml`));
    cpSync(`${root}.github/workflows`, `${directory}/.github/workflows`, {recursive: true});
    await succeeds(start("actionlint", [], {cwd: directory}));
    const file = `${directory}/.github/workflows/deploy.yml`;
    writeFileSync(file, readFileSync(file, "utf8").replace("wait:", "wiat:"));
    await fails(start("actionlint", [], {cwd: directory}), /input "wiat" is not defined/);
  });

  for (const [system, startJob] of Object.entries(systems)) {
    async function migratingJob() {
      const job = await startJob("deploy");
      await job.shows("./migrate.sh has started");
      return Object.assign(job, {holder: await holderOf("production")});
    }

    it(`of ${system} wait, hold the lock across steps and release it`, async () => {
      const token = await server.lockctl("acquire", "--ttl=1h", "--note=by hand", "production");
      const job = await startJob("deploy");
      await job.shows("(note: by hand)");
      assert.doesNotMatch(job.log, /migrate.sh has started/);
      await server.lockctl("release", "production", `--token=${token}`);
      await job.shows("./migrate.sh has started");
      const holder = await holderOf("production");
      assert(holder.note.startsWith(`${job.link} `), holder.note);
      assert.equal((await server.json("audit", "production"))[0].account, "runner");
      if (system === "Jenkins") assert(holder.left_ms > Number(job.log.match(/time limit: (\d+)/)[1]));
      else await until("a renewal", async () => {
        const {held_for_ms, left_ms} = await holderOf("production");
        return held_for_ms + left_ms > 35_000;
      });
      job.finish("migrate");
      await job.shows(`./deploy.sh has started: token=${holder.token} `);
      job.finish("deploy");
      assert(!(await succeeds(job)).log.includes(server.accessKey), job.log);
      if (system !== "GitHub Actions under act") assert.match(job.log, /nested locks work/);
      await server.assertFree("production");
    });

    it(`of ${system} use a pool`, async () => {
      const job = await startJob("test");
      await job.shows("./test.sh has started");
      const [, rig] = job.log.match(/(?:lock|argument)=(rig\d)/);
      assert((await holderOf(rig)).note.startsWith(`${job.link} `));
      job.finish("test");
      await succeeds(job);
      for (const name of [rig, "license"]) await server.assertFree(name);
    });

    it(`of ${system} release the lock after a failure`, async () => {
      const job = await migratingJob();
      job.finish("migrate", 3);
      assert.doesNotMatch((await fails(job, /migrate/)).log, /deploy.sh has started/);
      await server.assertFree("production");
    });

    it(`of ${system} fail if the lock was lost`, async () => {
      const job = await migratingJob();
      await server.lockctl("break", "production", `--token=${job.holder.token}`, "--reason=test");
      for (const name of ["migrate", "deploy"]) job.finish(name);
      await fails(job, /no longer held|was lost/);
      await server.assertFree("production");
    });

    if (system !== "Jenkins") {
      it(`of ${system} stop the running command if the lock is lost`, async () => {
        const job = await migratingJob();
        await server.lockctl("break", "production", `--token=${job.holder.token}`, "--reason=test");
        assert.doesNotMatch((await fails(job, /production was lost/)).log, /deploy.sh has started/);
      });
    }

    it(`of ${system} release the lock when canceled`, async () => {
      const job = await migratingJob();
      job.cancel();
      // act sends SIGKILL at once.
      if (system !== "GitHub Actions under act") {
        await job.shows("./migrate.sh is stopping");
        assert.equal((await holderOf("production"))?.token, job.holder.token);
        job.finish("migrate");
      }
      assert.doesNotMatch((await job.done).log, /deploy.sh has started/);
      await until("the lock is released", async () => !await holderOf("production"));
      assert.equal((await server.json("audit", "production"))[0].what, "released");
    });

    // act kills all processes of a step at once.
    if (system !== "GitHub Actions under act") {
      it(`of ${system} keep the lock while a child of a canceled command cleans up`, async () => {
        const job = await startJob("deploy", ({directory}) => {
          renameSync(`${directory}/migrate.sh`, `${directory}/child.sh`);
          writeFileSync(`${directory}/migrate.sh`, "#!/bin/sh\n./child.sh\nexit\n", {mode: 0o755});
        });
        await job.shows("./child.sh has started");
        const {token, held_for_ms} = await holderOf("production");
        job.cancel();
        await job.shows("./child.sh is stopping");
        await until("the hold has lasted for three more seconds", async () => {
          const holder = await holderOf("production");
          assert.equal(holder?.token, token);
          return holder.held_for_ms > held_for_ms + 3000;
        });
        job.finish("migrate");
        await until("the lock is released", async () => !await holderOf("production"));
      });
    }

    it(`of ${system} leave the queue when canceled`, async () => {
      const token = await server.lockctl("acquire", "--ttl=1h", "production");
      const job = await startJob("deploy");
      await job.shows("waiting for production");
      job.cancel();
      assert.doesNotMatch((await job.done).log, /migrate.sh has started/);
      await server.lockctl("release", "production", `--token=${token}`);
      await server.assertFree("production");
    });
  }

  it("of GitHub Actions under act hold the lock of an owner across jobs", async () => {
    const run = await systems["GitHub Actions under act"]("release");
    await run.shows("./migrate.sh has started");
    const {token} = await holderOf("production");
    run.finish("migrate");
    await run.shows("./deploy.sh has started");
    assert.equal((await holderOf("production")).token, token);
    run.finish("deploy");
    await succeeds(run);
    await server.assertFree("production");
  });

  it("let the lease expire if a command of another user cannot be stopped", async () => {
    const job = new Job(server.env, ["setpriv", "--bounding-set=-all", "--inh-caps=-all"]);
    const step = await succeeds(job.use({name: "foreign", ttl: "2s"}));
    await new Job(job.env).run(`setpriv --reuid=65534 sh -c 'echo started; exec sleep 1000' &
      exec setpriv --bounding-set=-all sleep 1000`);
    assert.match((await succeeds(step.post())).log, /::warning::.*cannot stop sleep/);
    await until("the lease expires", async () => !await holderOf("foreign"));
    assert.match(JSON.stringify((await server.json("audit", "foreign"))[0]), /expired/);
  });

  // As in Docker, the first process reaps no orphans, and a step has no parent, no tracking id and no signal.
  it("work in a container job", async () => {
    const container = start("unshare", ["--pid", "--fork", "--mount-proc", "sh", "-c",
      "echo started; exec tail -f /dev/null"]);
    await container.shows("started");
    const {pid} = container.child;
    const first = Number(readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8"));
    const newJob = () => new Job({...server.env, RUNNER_TRACKING_ID: undefined},
      ["nsenter", `--target=${first}`, "--pid", "--mount"]);

    const service = await newJob().run();
    const holding = await succeeds(newJob().use({name: "contained", ttl: "2s"}));
    const canceled = await newJob().run();
    await until("the hold outlasts its lease", async () => (await holderOf("contained")).held_for_ms > 3000);
    const waiting = newJob().use({name: "contained"});
    await waiting.shows("waiting for contained");
    waiting.child.kill("SIGKILL");
    await succeeds(waiting.post());
    assert.match((await succeeds(holding.post())).log, /stopping sleep/);
    await canceled.done;
    assert.equal(service.child.exitCode, null);
    await server.assertFree("contained");

    const job = newJob();
    const lost = await succeeds(job.use({name: "contained", ttl: "9s"}));
    const work = await job.run();
    await server.lockctl("break", "contained", `--token=${lost.outputs().token}`, "--reason=test");
    await until("the step is stopped", () => work.code !== undefined);
    assert.equal(service.child.exitCode, null);
    await fails(lost.post(), /contained was lost during the job/);

    await succeeds(newJob().use({name: "contained", ttl: "2s"}));
    process.kill(first, "SIGKILL");
    await until("the lease expires with the container", async () => !await holderOf("contained"));
  });
});

describe("The workflow of docs/simulator.md", {timeout: 600_000}, () => {
  afterEach(killLeftovers);

  it("passes actionlint, and is red under act with the mistake of its script", async () => {
    const directory = newDirectory();
    const [, text, file] = readFileSync(`${root}docs/simulator.md`, "utf8").match(/^```yaml\n(# (.*)\n[^]*?)^```/m);
    cpSync(`${root}docs/examples/deploy`, directory, {recursive: true});
    mkdirSync(dirname(`${directory}/${file}`), {recursive: true});
    writeFileSync(`${directory}/${file}`, text);
    await commitAll(directory);
    await succeeds(start("actionlint", [], {cwd: directory}));
    await fails(startAct(directory, file), /continued without the lock after `lockctl acquire/);
  });
});
