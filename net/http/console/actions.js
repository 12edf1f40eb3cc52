// @ts-check
// The changes that the console makes, and the buttons that start them.

/** @param {string[]} others @param {string} verb */
function otherNamesText(others, verb) {
  return others.length > 0 && [` This also ${verb} `, h("b.name", {}, others.join(", ")), "."];
}

/** @param {DOMStringMap} hold */
function openBreakDialog({name = "", token, who, until, others = "[]"}) {
  openDialog("#break-dialog", `Break the hold on ${name}?`, {name, token});
  show(element("#break-holder"), [`${who} holds this lock with token ${token}.`,
    otherNamesText(JSON.parse(others), "ends its hold on"), until && " This hold outlives its owner. If " +
    `the owner is gone, free the lock immediately; otherwise it stays blocked until ${until}.`]);
}

/**
 * A block does not list its other names, so they are found by its token.
 * @param {DOMStringMap} block
 */
async function openFreeDialog({name = "", token}) {
  const {signal} = pageRequests;
  const found = await searchNames({only: "locks", state: "blocked"}, kTotalMax).catch(() => null);
  if (signal.aborted || document.querySelector("dialog[open]")) return;
  const others = (found?.names ?? [])
    .filter((lock) => lock.name !== name && lock.blocks?.some((block) => String(block.token) === token));
  openDialog("#break-dialog", `Free ${name} now?`, {name, token});
  inputElement("#at-once").checked = true;
  show(element("#break-holder"), [`The broken hold with token ${token} still keeps this lock.`,
    otherNamesText(others.map((lock) => lock.name), "frees"),
    !(found && isComplete(found)) && " Any further name of that hold is freed too."]);
}

/** @param {DOMStringMap} hold @returns {Change} */
function breakHold({name = "", token}) {
  const fields = {token, reason: inputElement("#reason").value,
    now: inputElement("#at-once").checked ? "true" : ""};
  return {ifUnknown: "The hold may have been broken.", typed: fields.reason,
    send: () => requestForDialog("DELETE", `/v1/locks/${encodeURIComponent(name)}${queryOf(fields)}`)};
}

/**
 * Changes the pause of a job, unless the job has one that the user has not seen.
 * @param {DOMStringMap} job @param {string} method @param {Fields} fields @param {string} advice
 */
async function changePause({name = "", pause: seen}, method, fields, advice) {
  const path = encodeURIComponent(name);
  /** @type {Name} */
  const {pause} = await requestForDialog("GET", `/v1/jobs/${path}`).catch((error) => {
    throw new Error(`${error.message} Nothing was changed.`);
  });
  if (pause && JSON.stringify(pause) !== seen) {
    throw new Outdated(`The job has a newer pause. ${pauseText(pause)} ${advice}`,
      {pause: JSON.stringify(pause)});
  }
  await requestForDialog(method, `/v1/pauses/${path}${queryOf(fields)}`);
}

/** @param {DOMStringMap} job @returns {Change} */
function pauseJob(job) {
  const fields = {for: inputElement("#pause-length").value, reason: inputElement("#pause-reason").value};
  return {ifUnknown: "The job may have been paused.", typed: fields.reason,
    send: () => changePause(job, "PUT", fields, "Pause the job again to replace that pause.")};
}

/** @param {DOMStringMap} job @returns {Change} */
function resumeJob(job) {
  return {ifUnknown: "The job may have been resumed.",
    send: () => changePause(job, "DELETE", {}, "Resume the job again to end that pause.")};
}

/** @param {DOMStringMap} key */
function openEditDialog({name, index, value = "", expires = ""}) {
  openDialog("#edit-dialog", `Edit ${name}`, {name, index, expires});
  inputElement("#edit-value").value = value;
}

/**
 * A browser or a proxy repeats a request whose reply was lost, so the conflict may be with that write.
 * @param {string} path @param {string} value
 */
async function resolveConflict(path, value) {
  /** @type {Key | null} */
  const key = await requestForDialog("GET", path).catch((error) => {
    if (error.status === 404) return null;
    throw new Error("The key has changed, and cannot be read now. Your value may have been saved.");
  });
  if (!key) throw new Outdated("The key no longer exists. Save again to create it without an expiry.",
    {index: "0", expires: ""});
  if (key.value === value) return;
  const current = quotation("Current value", key.value ?? `${key.value_base64} (base64)`);
  if (!isEditable(key)) {
    throw new Outdated("The key has changed, and only lockctl kv put can replace it now.", {}, current);
  }
  throw new Outdated("The key has changed since you opened it. Save again to replace its current value.",
    {index: String(key.index), expires: deadlineOf(key)}, current);
}

/**
 * A write without a TTL would keep the key forever, so this passes on the time that is left.
 * @param {DOMStringMap} key @returns {Change}
 */
function saveKey({name = "", index, expires}) {
  const [path, {value}] = [`/v1/keys/${encodeURIComponent(name)}`, inputElement("#edit-value")];
  const ttl = expires ? `${Math.max(1, Math.round(Number(expires) - performance.now()))}ms` : undefined;
  const body = JSON.stringify({value, if_index: Number(index), ttl});
  return {ifUnknown: "The value may have been saved.", typed: value,
    send: () => requestForDialog("PUT", path, body).catch((error) => {
      if (error.status !== 412) throw error;
      return resolveConflict(path, value);
    })};
}

/**
 * Without TLS a page has no clipboard, and the selection is left for the user to copy.
 * @param {Element} button
 */
async function copyCommand(button) {
  const code = /** @type {Element} */ (button.previousElementSibling);
  getSelection()?.selectAllChildren(code);
  const isCopied = await navigator.clipboard?.writeText(code.textContent ?? "").then(() => true, () => false);
  show(button, isCopied ? "Copied" : "Selected");
}

/** @param {HTMLButtonElement} button */
function pressButton(button) {
  const {action, name, pause} = button.dataset;
  if (action === "break") openBreakDialog(button.dataset);
  if (action === "free") openFreeDialog(button.dataset);
  if (action === "pause") openDialog("#pause-dialog", `Pause ${name}?`, {name, pause});
  if (action === "resume") openDialog("#resume-dialog", `Resume ${name}?`, {name, pause});
  if (action === "edit") openEditDialog(button.dataset);
  if (action === "copy") copyCommand(button);
  if (action === "key") openDialog("#key-dialog", "Access key", {});
  if (action === "sign-out") useAccessKey("");
  if (action === "cancel") button.closest("dialog")?.close();
  if (action === "dismiss") button.closest("#outcomes > div")?.remove();
}

function listenForActions() {
  document.addEventListener("click", ({target}) => {
    if (target instanceof HTMLButtonElement) pressButton(target);
  });
  document.addEventListener("submit", (event) => event.preventDefault());
  const changes = {"#break-dialog": breakHold, "#pause-dialog": pauseJob, "#resume-dialog": resumeJob,
    "#edit-dialog": saveKey};
  for (const [id, changeOf] of Object.entries(changes)) {
    element(id).addEventListener("submit", () => submitDialog(id, changeOf({...element(id).dataset})));
  }
  element("#key-dialog").addEventListener("submit", () => {
    useAccessKey(inputElement("#key-text").value.trim());
  });
  // A browser keeps a page that was left in memory, and Back shows it as it was.
  addEventListener("pagehide", () => accessKey && useAccessKey(""));
}
