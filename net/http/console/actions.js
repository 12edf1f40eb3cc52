// @ts-check
// Buttons and dialogs. Breaking a hold is the only change that the console makes.

/** @param {string} selector */
function dialogElement(selector) {
  return /** @type {HTMLDialogElement} */ (element(selector));
}

/** @param {DOMStringMap} hold */
function openBreakDialog({action, name, token, who, detached}) {
  const dialog = dialogElement("#break-dialog");
  Object.assign(dialog.dataset, {name, token});
  dialog.querySelector("form")?.reset();
  const isBroken = action === "free";
  inputElement("#at-once").checked = isBroken;
  show(element("#break-title"), isBroken ? `Free ${name} now?` : `Break the hold on ${name}?`);
  show(element("#break-holder"), isBroken ? `The broken hold with token ${token} still keeps this lock.` :
    [`${who} holds this lock with token ${token}.`, detached && " This hold outlives its owner. If the " +
      "owner is gone, free the lock immediately; otherwise it stays blocked until the lease expires."]);
  element("#break-problem").hidden = true;
  dialog.showModal();
}

async function breakHold() {
  const dialog = dialogElement("#break-dialog");
  const {name = "", token} = dialog.dataset;
  const fields = {token, reason: inputElement("#reason").value,
    now: inputElement("#at-once").checked ? "true" : ""};
  const button = inputElement("#break-dialog .danger");
  button.disabled = true;
  try {
    await request(`/v1/locks/${encodeURIComponent(name)}${queryOf(fields)}`, {method: "DELETE"});
    dialog.close();
    openPage();
  } catch (error) {
    show(element("#break-problem"), error instanceof Error && error.message);
    element("#break-problem").hidden = false;
    element("#reason").focus();
  }
  button.disabled = false;
}

/** Reloads the page, so that nothing of the previous account remains. */
function useAccessKey() {
  const key = inputElement("#key-text").value.trim();
  if (key) sessionStorage.setItem("access-key", key);
  else sessionStorage.removeItem("access-key");
  location.reload();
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

function listenForActions() {
  // Servers refuse an access key that was sent without TLS.
  element("#key").hidden = location.protocol !== "https:";
  document.addEventListener("click", ({target}) => {
    if (!(target instanceof HTMLButtonElement)) return;
    const {action} = target.dataset;
    if (action === "break" || action === "free") openBreakDialog(target.dataset);
    if (action === "copy") copyCommand(target);
    if (action === "key") dialogElement("#key-dialog").showModal();
    if (action === "cancel") target.closest("dialog")?.close();
  });
  for (const [id, submit] of Object.entries({"#break-dialog": breakHold, "#key-dialog": useAccessKey})) {
    element(id).addEventListener("submit", (event) => {
      event.preventDefault();
      submit();
    });
  }
}
