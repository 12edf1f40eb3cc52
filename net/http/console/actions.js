// @ts-check
// The changes that the console makes, and the buttons that start them.

/** @param {string[]} others @param {string} verb */
function otherNamesText(others, verb) {
  return others.length > 0 && [` This also ${verb} `, h("b.name", {}, others.join(", ")), "."];
}

/** The cluster does not say whether a hold has names that the caller may not see. */
function hiddenNamesText() {
  return ownPatterns() && " If the hold also has a name that you may not see, the cluster refuses this.";
}

/** @param {DOMStringMap} hold */
function openBreakDialog({name = "", token, who, kind = "", others = "[]"}) {
  openDialog("#break-dialog", `Break the hold on ${name}?`, {name, token});
  show(element("#break-holder"), [`${who} holds this lock with token ${token}.`,
    otherNamesText(JSON.parse(others), "ends its hold on"), hiddenNamesText()]);
  show(element("#break-effect"), kHoldKinds[kind].afterBreak + kLockDelayNote);
}

/** @param {DOMStringMap} block */
async function openFreeDialog({name = "", token}) {
  const {signal} = pageRequests;
  const {others, isAll} = await otherNamesOfBlock(name, Number(token));
  if (signal.aborted || document.querySelector("dialog[open]")) return;
  openDialog("#free-dialog", `Free ${name} now?`, {name, token});
  show(element("#free-holder"), [`The broken hold with token ${token} still keeps this lock.`,
    otherNamesText(others, "frees"), !isAll && " Any further name of that hold is freed too.",
    hiddenNamesText()]);
}

/** @param {DOMStringMap} hold @param {string} reason @param {boolean} isImmediate @returns {Change} */
function endHold({name = "", token}, reason, isImmediate) {
  const path = pathOf("locks", name) + queryOf({token, reason, now: isImmediate ? "true" : ""});
  return {ifUnknown: "The hold may have been broken.", typed: reason,
    send: () => requestForDialog("DELETE", path).catch((error) => {
      if (error.status !== 404) throw error;
      throw new Error("This hold has already ended. If the lock is still blocked, its page says why.");
    })};
}

/** @param {DOMStringMap} hold */
function breakHold(hold) {
  return endHold(hold, inputElement("#reason").value, inputElement("#at-once").checked);
}

/** @param {DOMStringMap} block */
function freeLock(block) {
  return endHold(block, inputElement("#free-reason").value, true);
}

/**
 * Changes the pause of a job, unless the job has one that the user has not seen.
 * @param {DOMStringMap} job @param {string} method @param {Fields} fields @param {string} advice
 */
async function changePause({name = "", pause: seen}, method, fields, advice) {
  /** @type {Name} */
  const {pause} = await requestForDialog("GET", pathOf("jobs", name)).catch((error) => {
    throw new Error(`${error.message} Nothing was changed.`);
  });
  if (pause && JSON.stringify(pause) !== seen) {
    throw new Outdated(`The job has a newer pause. ${pauseText(pause)} ${advice}`,
      {pause: JSON.stringify(pause)});
  }
  await requestForDialog(method, pathOf("pauses", name) + queryOf(fields));
}

/** @param {DOMStringMap} job @returns {Change} */
function pauseJob(job) {
  const length = inputElement("#pause-length").valueAsNumber;
  const fields = {for: length ? `${length}${inputElement("#pause-unit").value}` : "",
    reason: inputElement("#pause-reason").value};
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
  openDialog("#edit-dialog", `Edit ${name}`, {name, index, expires}, {"edit-value": value});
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
  const [path, {value}] = [pathOf("keys", name), inputElement("#edit-value")];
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
  if (action === "discard") discardDraft();
  if (action === "dismiss") button.closest("#outcomes > div")?.remove();
}

function listenForActions() {
  document.addEventListener("click", ({target}) => {
    if (target instanceof HTMLButtonElement) pressButton(target);
  });
  document.addEventListener("submit", (event) => event.preventDefault());
  const changes = {"#break-dialog": breakHold, "#free-dialog": freeLock, "#pause-dialog": pauseJob,
    "#resume-dialog": resumeJob, "#edit-dialog": saveKey};
  for (const [id, changeOf] of Object.entries(changes)) {
    element(id).addEventListener("submit", () => submitDialog(id, changeOf({...element(id).dataset})));
    element(id).addEventListener("input", () => keepDraft(dialogElement(id)));
  }
  element("#key-dialog").addEventListener("submit", () => {
    useAccessKey(inputElement("#key-text").value.trim());
  });
  // A browser keeps a page that was left in memory, and Back shows it as it was.
  addEventListener("pagehide", () => accessKey && useAccessKey(""));
}
