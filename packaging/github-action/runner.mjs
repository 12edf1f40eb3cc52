// The interface of the GitHub Actions runner: inputs, outputs, state and the log.
import {randomUUID} from "node:crypto";
import {appendFileSync, chmodSync} from "node:fs";

/** @param {string} name @returns {string} "" if the input is not set */
export function input(name) {
  return (process.env[`INPUT_${name.toUpperCase()}`] ?? "").trim();
}

/** @param {string} name is a variable that every runner sets. */
export function runnerVariable(name) {
  const value = process.env[name];
  if (!value) throw new Error(`${name} is not set; run this action in a GitHub Actions workflow`);
  return value;
}

/** @param {string} file @param {string} name @param {string} value */
function appendValue(file, name, value) {
  const delimiter = randomUUID();
  appendFileSync(runnerVariable(file), `${name}<<${delimiter}\n${value}\n${delimiter}\n`);
}

/** @param {string} name @param {string} value */
export function setOutput(name, value) {
  appendValue("GITHUB_OUTPUT", name, value);
}

/**
 * The runner passes the value to the post step, also if this step fails or is canceled.
 * @template {keyof State} Name
 * @param {Name} name @param {State[Name]} value
 */
export function saveState(name, value) {
  appendValue("GITHUB_STATE", name, JSON.stringify(value));
}

/** Keeps other users of the machine from reading the state. */
export function protectState() {
  try {
    chmodSync(runnerVariable("GITHUB_STATE"), 0o600);
  } catch {
    // In a container, the file can belong to another user.
  }
}

/**
 * @template {keyof State} Name
 * @param {Name} name @returns {State[Name] | null}
 */
export function savedState(name) {
  return JSON.parse(process.env[`STATE_${name}`] || "null");
}

/**
 * The runner executes a line that begins with `::`, or that has `##[` anywhere. Messages quote the notes of
 * other clients, so they are kept on one line, after a prefix.
 * @param {string} text
 */
function inert(text) {
  return `lockd: ${text.replace(/\p{Cc}+/gu, " ").replaceAll("##[", "## [")}`;
}

/** @param {string} name @param {string} data */
function command(name, data) {
  console.log(`::${name}::${data.replace(/[%\r\n]/g, encodeURIComponent)}`);
}

/** @param {string} text */
export function log(text) {
  console.log(inert(text));
}

/** @param {string} text */
export function warn(text) {
  command("warning", inert(text));
}

/** @param {string} secret */
export function mask(secret) {
  command("add-mask", secret);
}

/** @param {() => Promise<void>} step fails the job with one error annotation if it throws. */
export function runStep(step) {
  step().catch((error) => {
    command("error", inert(error.message));
    process.exitCode = 1;
  });
}
