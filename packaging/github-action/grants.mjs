// The grants of this job. Each use of the action has a directory in RUNNER_TEMP, which the runner empties
// between jobs. lockctl writes its grant there, so the post step finds it even if the main step was killed.
import {chownSync, existsSync, mkdtempSync, openSync, readFileSync, readdirSync, statSync,
  writeFileSync} from "node:fs";
import {objectsIn} from "./lockctl.mjs";
import {ownProcess, trackingIdOf} from "./processes.mjs";
import {renewersOf} from "./renewers.mjs";
import {runnerVariable} from "./runner.mjs";

const kPrefix = "lockd-action-";

/** @param {string} path @returns {any} the JSON in the file, or undefined if it is missing or empty */
function readObject(path) {
  try {
    return objectsIn(readFileSync(path, "utf8"))[0];
  } catch {
    return undefined;
  }
}

/** @param {Client} client @param {string[]} names @returns {{directory: string, descriptor: number}} */
export function createGrantFile(client, names) {
  const temporary = runnerVariable("RUNNER_TEMP");
  const directory = mkdtempSync(`${temporary}/${kPrefix}`);
  try {
    // A container job runs as root. If it dies, the runner must be able to delete the directory.
    chownSync(directory, statSync(temporary).uid, statSync(temporary).gid);
  } catch {
    // This user is not root.
  }
  writeFileSync(`${directory}/request.json`, JSON.stringify({client, names}));
  return {directory, descriptor: openSync(`${directory}/grant.json`, "w")};
}

/** @param {string} directory @returns {Grant | undefined} */
export function readGrant(directory) {
  const request = readObject(`${directory}/request.json`);
  const grant = readObject(`${directory}/grant.json`);
  return request && grant && {...request, ...grant};
}

/**
 * Records for the post step that the monitor stops the job.
 * @param {string} directory @returns {boolean} false if the post step has already begun
 */
export function markStopped(directory) {
  try {
    writeFileSync(`${directory}/stopped`, "");
  } catch {
    // A full disk must not keep the job running.
  }
  return existsSync(directory);
}

/** @param {string} directory */
export function wasStopped(directory) {
  return existsSync(`${directory}/stopped`);
}

/**
 * Returns the grant with which this job already holds one of the names. The directory of a dead job has no
 * renewer in this one.
 * @param {Client} client @param {string[]} names
 */
export function findGrant({cluster}, names) {
  const temporary = runnerVariable("RUNNER_TEMP");
  const id = trackingIdOf(ownProcess());
  const mayBeOfJob = (/** @type {ProcessId} */ renewer) => !id || [id, ""].includes(trackingIdOf(renewer));
  return readdirSync(temporary)
    .filter((entry) => entry.startsWith(kPrefix))
    .map((entry) => `${temporary}/${entry}`)
    .filter((directory) => renewersOf(directory).some(mayBeOfJob))
    .map(readGrant)
    .find((grant) => grant && JSON.stringify(grant.client.cluster) === JSON.stringify(cluster) &&
      grant.names.some((name) => names.includes(name)));
}
