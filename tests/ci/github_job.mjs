// Runs the action's entry points as GitHub's runner does; see NodeScriptActionHandler.cs, ActionCommand.cs,
// FileCommandManager.cs and JobExtension.cs in actions/runner.
import assert from "node:assert/strict";
import {randomUUID} from "node:crypto";
import {readFileSync, writeFileSync} from "node:fs";
import {newDirectory, root, signalAll, start} from "./server.mjs";

export const actionDirectory = `${root}packaging/github-action`;
const manifest = readFileSync(`${actionDirectory}/action.yml`, "utf8");
const section = (name) => manifest.match(new RegExp(`^${name}:\n((?: .*\n)+)`, "m"))[1];
const defaultsIn = (name) => Object.fromEntries([...section(name).matchAll(/^  (\S+):\n((?:    .*\n)+)/gm)]
  .map(([, key, fields]) => [key, fields.match(/^    default: (.*)/m)?.[1] ?? ""]));
export const declared = {inputs: defaultsIn("inputs"), outputs: defaultsIn("outputs")};

function valuesIn(file) {
  const values = {};
  const text = readFileSync(file, "utf8");
  const rest = text.replace(/^([^=\n]+?)<<(.+)\n([^]*?)\n\2\n/gm, (_, name, __, value) => {
    values[name] = value;
    return "";
  });
  assert.equal(rest, "");
  return values;
}

// The older syntax `##[name]` is recognized anywhere in a line.
function commandsIn(log) {
  return log.split(/[\r\n]/).map((line) => line.match(/^\s*::(.*?)::(.*)/) ?? line.match(/##\[(.*?)\](.*)/))
    .filter(Boolean)
    .map(([, name, data]) => ({name, data: data.replace(/%(0D|0A|25)/g, decodeURIComponent)}));
}

const prefixed = (prefix, values, spell = (name) => name) =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [prefix + spell(name), value]));

let runs = 0;

export class Job {
  // `wrapper` is a command that starts each step.
  constructor(env = {}, wrapper = []) {
    this.wrapper = wrapper;
    this.workspace = newDirectory();
    this.link = `https://github.example/acme/shop/actions/runs/${++runs}`;
    this.env = {
      GITHUB_SERVER_URL: "https://github.example", GITHUB_REPOSITORY: "acme/shop", GITHUB_RUN_ID: runs,
      GITHUB_RUN_ATTEMPT: 1, GITHUB_WORKFLOW: "Deploy", GITHUB_JOB: "web", RUNNER_TEMP: newDirectory(),
      RUNNER_TRACKING_ID: `github_${randomUUID()}`, ACTIONS_RUNTIME_TOKEN: "runtime-token", ...env,
    };
  }

  #step(stage, inputs, state) {
    const directory = newDirectory();
    const files = {GITHUB_OUTPUT: `${directory}/output`, GITHUB_STATE: `${directory}/state`};
    for (const file of Object.values(files)) writeFileSync(file, "");
    const script = section("runs").match(new RegExp(`^  ${stage}: (.*)`, "m"))[1];
    const [program, ...args] = [...this.wrapper, process.execPath, `${actionDirectory}/${script}`];
    const env = {...this.env, ...files, ...prefixed("STATE_", state),
      ...prefixed("INPUT_", {...declared.inputs, ...inputs}, (name) => name.toUpperCase())};
    const step = start(program, args, {env, cwd: this.workspace});
    return Object.assign(step, {
      outputs: () => valuesIn(files.GITHUB_OUTPUT),
      stateFile: files.GITHUB_STATE,
      state: () => valuesIn(files.GITHUB_STATE),
      commands: () => commandsIn(step.log),
    });
  }

  // Starts the main step. Its `post` starts the post step, which gets other inputs within nested composite actions.
  use(inputs) {
    for (const name of Object.keys(inputs)) assert(name in declared.inputs, `action.yml lacks ${name}`);
    const main = this.#step("main", inputs, {});
    return Object.assign(main, {post: (given = inputs) => this.#step("post", given, main.state())});
  }

  // Starts a `run` step.
  start(script, env = {}) {
    const [program, ...args] = [...this.wrapper, "sh", "-c", script];
    return start(program, args, {env: {...this.env, ...env}, cwd: this.workspace});
  }

  // Starts a `run` step that stays behind, and returns when it has printed "started".
  async run(script = "echo started; exec sleep 1000", env = {}) {
    const step = this.start(script, env);
    await step.shows("started");
    return step;
  }

  // The runner does this after the last post step.
  killOrphans() {
    signalAll("RUNNER_TRACKING_ID", this.env.RUNNER_TRACKING_ID, "SIGKILL");
  }
}
