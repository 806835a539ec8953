// Adds personal secrets to the account page.
import "./account.js";
import { get, post, remove } from "./api.js";
import { confirm, dialog } from "./dialogs.js";
import { h } from "./dom.js";
import { toast } from "./frame.js";
import { dataTable } from "./table.js";
import { at, t } from "./words.js";

/** @typedef {{ name: string, changed: string }} Secret */
/** @typedef {{ app: string, title: string, delivery: string, receives: boolean }} Editor */

const PATH = "/me/secrets";
// A spelling checker may send the text to its maker.
const VERBATIM = { required: true, autocomplete: "off", autocapitalize: "none", autocorrect: "off", spellcheck: "false" };

/** @type {Secret[]} */
let secrets = [];
const table = dataTable({
  label: t("secrets.names"),
  key: (/** @type {Secret} */ secret) => secret.name,
  columns: [
    { id: "secret", label: t("secrets.name"), header: true, value: (secret) => secret.name },
    { id: "changed", label: t("secrets.changed"), descending: true, value: (secret) => Date.parse(secret.changed), cell: (secret) => at(secret.changed) },
  ],
  sort: "secret",
  empty: t("secrets.none"),
  actions: ({ name }) => [
    { label: t("secrets.replace"), run: () => edit(name) },
    { label: t("secrets.delete"), run: () => deleteSecret(name), danger: true },
  ],
});
const add = h("button.plain", { type: "button", onclick: () => edit() }, t("secrets.add"));
const editors = h("fieldset.options", { hidden: true });
const section = h("section.sheet.account", { "aria-labelledby": "secrets-title" }, h("h2", { id: "secrets-title" }, t("secrets.title")), h("p.soft", {}, t("secrets.what")));
section.append(table.element, h("div.row", {}, add), editors);
document.querySelector("section[aria-labelledby=tokens-title]")?.before(section);
get(PATH).then(show, (error) => table.fail(error.message));

/** @param {{ secrets: Secret[], editors: Editor[] }} state */
function show(state) {
  secrets = state.secrets;
  table.set(secrets);
  // Users who only view apps have no use for secrets.
  section.hidden = secrets.length + state.editors.length === 0;
  editors.hidden = secrets.length === 0 || state.editors.length === 0;
  editors.replaceChildren(h("legend", {}, t("secrets.editors")), ...state.editors.map(editorOption));
}

/** @param {Editor} editor */
function editorOption({ app, title, delivery, receives }) {
  const box = /** @type {HTMLInputElement} */ (h("input", { type: "checkbox", checked: receives, disabled: delivery !== "if-approved" }));
  box.onchange = () => {
    const isApproved = box.checked;
    (isApproved ? post : remove)(`/me/secret-approvals/${app}`).then(
      () => toast(t("secrets.restart")),
      (error) => {
        box.checked = !isApproved;
        toast(error.message, "bad");
      },
    );
  };
  return h("label", {}, box, h("span", {}, title), h("span.hint", {}, t(`secrets.delivery.${delivery}`)));
}

/** @param {string} [existing] the name of the secret whose value is replaced */
function edit(existing) {
  const name = /** @type {HTMLInputElement} */ (h("input", { id: "secret-name", ...VERBATIM, maxlength: "100", pattern: "[A-Za-z_][A-Za-z0-9_]*", value: existing ?? "", readonly: Boolean(existing) }));
  // A password field would drop the line breaks of a private key, and a browser would offer it as the user's password.
  const value = /** @type {HTMLTextAreaElement} */ (h("textarea", { id: "secret-value", ...VERBATIM, autofocus: Boolean(existing) }));
  const problem = h("p.bad", { role: "alert" });
  const form = h(
    "form",
    {},
    h("div.field", {}, h("label", { for: name.id }, t("secrets.name")), name, h("p.hint", {}, t("secrets.name.hint"))),
    h("div.field", {}, h("label", { for: value.id }, t("secrets.value")), value, h("p.hint", {}, t("secrets.value.hint"))),
    problem,
    h("div.row.end", {}, h("button.plain", { type: "button", onclick: () => box.close() }, t("frame.cancel")), h("button.primary", { type: "submit" }, t("secrets.save"))),
  );
  const box = dialog(t(existing ? "secrets.replace" : "secrets.add"), form);
  form.onsubmit = (/** @type {Event} */ event) => {
    event.preventDefault();
    if (!existing && secrets.some((secret) => secret.name === name.value)) problem.textContent = t("secrets.exists");
    else save(name.value, value.value).then(() => box.close(), (error) => (problem.textContent = error.message));
  };
}

/** @param {string} name @param {string} typed */
async function save(name, typed) {
  // A line break after a single line comes from copying it, or from the Enter key.
  const value = typed.replace(/^(.*)\n+$/, "$1");
  show(await (await post(`${PATH}/${name}`, { value })).json());
  toast(t("secrets.saved", { name }));
}

/** @param {string} name */
async function deleteSecret(name) {
  if (!(await confirm(t("secrets.delete.title", { name }), t("secrets.delete.what"), t("secrets.delete")))) return;
  show(await (await remove(`${PATH}/${name}`)).json());
  add.focus();
}
