// The dialogs that change a published app's title, description, picture, audience and secrets, or confirm an action.
import { list, post, remove } from "./api.js";
import { forEachRow } from "./bulk.js";
import { h } from "./dom.js";
import { asSelf, field, formDialog } from "./form.js";
import { confirm, toast } from "./frame.js";
import { sendFile } from "./sendfile.js";
import { n, t } from "./words.js";

/** @typedef {Record<string, any>} App a REST resource */

const MAX_TITLE = 1024;
const MAX_DESCRIPTION_LENGTH = 300;
const MAX_GROUPS_SHOWN = 20;
const PICTURE_PIXELS = 256;
const AS_TYPED = { autocomplete: "off", autocapitalize: "none", spellcheck: "false" };

/** @param {App} app */
export function titleForm({ guid, title, description = "", pictureUrl }) {
  const typed = h("input", { required: true, maxlength: MAX_TITLE, autocomplete: "off", value: title });
  const text = h("input", { maxlength: MAX_DESCRIPTION_LENGTH, autocomplete: "off", value: description });
  const picture = h("input", { type: "file", accept: "image/png,image/jpeg,image/webp" });
  const noPicture = h("input", { type: "checkbox", onchange: () => (picture.disabled = noPicture.checked) });
  const fields = [
    field("app-title", t("published.new-title"), typed, t("published.address-stays")),
    field("app-description", t("published.description"), text, t("published.description-hint")),
    field("app-picture", t("published.picture"), picture, t("published.picture-hint")),
    pictureUrl && h("label.check", {}, noPicture, t("published.picture-remove")),
  ];
  return formDialog(t("published.rename"), t("published.save"), fields, async (signal) => {
    if (noPicture.checked) await remove(`/published/${guid}/picture`);
    else if (picture.files[0]) await sendFile(`/api/v1/published/${guid}/picture`, await thumbnail(picture.files[0]), "application/octet-stream", () => {}, signal);
    await post(`/published/${guid}/title`, { title: typed.value.trim() });
    await post(`/published/${guid}/description`, { description: text.value });
  });
}

/**
 * Scales a picture down, so that any photo fits the server's limits. This also drops metadata such as a location.
 * @param {File} file
 */
async function thumbnail(file) {
  const image = await createImageBitmap(file).catch(() => Promise.reject(new Error(t("published.picture-unreadable"))));
  const scale = Math.min(1, PICTURE_PIXELS / Math.max(image.width, image.height));
  const canvas = new OffscreenCanvas(Math.ceil(image.width * scale), Math.ceil(image.height * scale));
  const context = /** @type {OffscreenCanvasRenderingContext2D} */ (canvas.getContext("2d"));
  context.imageSmoothingQuality = "high";
  context.drawImage(image, 0, 0, canvas.width, canvas.height);
  return canvas.convertToBlob();
}

/** @param {App} app */
export async function audienceForm({ guid, permissions }) {
  /** @type {{ name: string, members: number }[]} */
  const known = await list(`/published/${guid}/groups`);
  const shown = known.slice(0, MAX_GROUPS_SHOWN).map(({ name, members }) => `${name} (${members})`).join(", ") + (known.length > MAX_GROUPS_SHOWN ? ", …" : "");
  const accepted = new Set([...known.map(({ name }) => name), ...permissions.groups]);
  const [groups, users, owners] = ["groups", "users", "owners"].map((part) => h("input", { ...AS_TYPED, value: permissions[part].join(", "), required: part === "owners" }));
  const everybody = h("input", { type: "checkbox", checked: permissions.everybody });
  const visitors = h("input", { type: "checkbox", checked: permissions.visitors });
  everybody.onchange = visitors.onchange = () => {
    everybody.disabled = visitors.checked;
    groups.disabled = users.disabled = everybody.checked || visitors.checked;
  };
  everybody.onchange();
  const fields = [
    "visitors" in permissions && h("label.check", {}, visitors, t("audience.visitors")),
    h("label.check", {}, everybody, t("audience.everybody")),
    field("audience-groups", t("audience.groups"), groups, `${t("audience.commas")} ${shown && t("audience.known", { groups: shown })}`),
    field("audience-users", t("audience.users"), users),
    field("audience-owners", t("audience.owners"), owners, t("audience.owners-hint")),
  ];
  const people = (/** @type {HTMLInputElement} */ input) => input.value.toLowerCase().split(/[\s,;]+/).filter(Boolean);
  // Directory groups have names such as "cn=stats,ou=groups" or "Domain Users".
  const groupNames = () => groups.value.split(/,(?!\w+=)/).map((/** @type {string} */ name) => name.trim()).filter(Boolean);
  return formDialog(t("audience.title"), t("published.save"), fields, async () => {
    // This only warns once, because a directory's group is unknown until one of its members has signed in.
    const unknown = groups.disabled ? [] : groupNames().filter((/** @type {string} */ name) => !accepted.has(name));
    for (const name of unknown) accepted.add(name);
    if (unknown.length > 0) throw new Error(t("audience.unknown", { groups: unknown.join(", ") }));
    // An unchanged box must not reopen an app that another owner has just closed.
    const opening = permissions.visitors ? {} : { visitors: true };
    await post(`/published/${guid}/permissions`, { ...(visitors.checked ? opening : { visitors: false, everybody: everybody.checked }), groups: groupNames(), users: people(users), owners: people(owners) });
  });
}

/**
 * @param {App} app
 * @param {string} [known] the secret to replace
 */
export function secretForm({ guid }, known) {
  const name = h("input", { ...AS_TYPED, required: true, pattern: "[A-Za-z_][A-Za-z0-9_]*", maxlength: 100, value: known });
  // This is not a password field, because a key may have several lines and browsers would offer to save it.
  const value = h("textarea", { ...AS_TYPED, required: true, rows: 3 });
  const fields = [!known && field("secret-name", t("secret.name"), name, t("secret.name-hint")), field("secret-value", t("secret.value"), value, t("secret.value-hint"))];
  return formDialog(known ? t("secret.replace-title", { name: known }) : t("secret.add"), t("published.save"), fields, () => post(`/published/${guid}/variables`, { set: { [name.value]: value.value } }));
}

/**
 * @param {string} guid
 * @param {App[]} sessions
 */
export async function stopSessions(guid, sessions) {
  if (!(await confirm(n("version.stop-title", sessions.length), t("version.stop-what"), t("session.stop")))) return;
  await forEachRow(sessions, ({ owner }) => owner, { method: "DELETE", path: `/published/${guid}/sessions/{}`, value: ({ id }) => id }, asSelf);
}

/** @param {App} app */
export async function setTrust({ guid, title, trusted }) {
  if (trusted || (await confirm(t("trust.title", { title }), t("trust.risk"), t("trust.give")))) await asSelf(() => post(`/published/${guid}/trust`, { trusted: !trusted }));
}

/** @param {App} app */
export async function deleteApp({ guid, title, url, versions: kept }) {
  const lost = n("published.lost", kept.length, { url: location.origin + url });
  if (await confirm(t("published.delete-title", { title }), lost, t("published.delete"))) await asSelf(() => remove(`/published/${guid}`));
}

/**
 * @param {string} guid
 * @param {number} number
 * @param {boolean} preview
 */
export async function deploy(guid, number, preview) {
  if ((await asSelf(() => post(`/published/${guid}/deployments`, { version: number, preview }))) && !preview) toast(t("version.switched", { number }));
}
