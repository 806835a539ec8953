// Shows administrators each user's disk use and quota.
import { facts, list } from "./api.js";
import { h } from "./dom.js";
import { frame, nameTab, toast } from "./frame.js";
import { groupLabel, loadGroupNames } from "./groupnames.js";
import { dataTable } from "./table.js";
import { ago, bytes, t } from "./words.js";

/** @typedef {{ user: string, groups: string[], usedBytes?: number, limitBytes?: number, level: string, measuredAt?: string }} DiskUse */

const title = t("tab.disk");
const main = frame({ me: facts().me });
let users = await load();
let isMeasuring = false;

await loadGroupNames(users);
const groups = [...new Set(users.flatMap((user) => user.groups))].sort((a, b) => groupLabel(a).localeCompare(groupLabel(b)));
const group = h(
  "select",
  { "aria-label": t("disk.group"), onchange: draw },
  h("option", { value: "" }, t("disk.all-groups")),
  ...groups.map((name) => h("option", { value: name }, groupLabel(name))),
);
const status = h("p.soft", { role: "status" });
const table = dataTable({
  label: title,
  key: ({ user }) => user,
  columns: [
    { id: "owner", label: t("disk.user"), header: true, value: ({ user }) => user },
    { id: "used", label: t("disk.used"), descending: true, value: ({ usedBytes }) => usedBytes, cell: ({ usedBytes }) => (usedBytes === undefined ? "–" : bytes(usedBytes)) },
    { id: "quota", label: t("disk.quota"), descending: true, value: ({ limitBytes }) => limitBytes, cell: ({ limitBytes }) => (limitBytes === undefined ? t("disk.unlimited") : bytes(limitBytes)) },
    { id: "status", label: t("disk.status"), descending: true, value: ({ usedBytes, limitBytes }) => usedBytes / limitBytes, cell: levelOf },
    { id: "measured", label: t("disk.measured"), descending: true, value: ({ measuredAt }) => Date.parse(measuredAt), cell: ({ measuredAt }) => (measuredAt ? ago(measuredAt) : t("disk.never")) },
  ],
  filter: t("table.filter"),
});
const button = h("button.plain", { type: "button", onclick: measure }, t("disk.measure"));

nameTab(title);
main.append(
  h("div.section-head", {}, h("h1", {}, title), h("div.row.choose", {}, group, button)),
  h("p.soft", {}, t("disk.about")),
  status,
  table.element,
);
draw();

/** @param {Error} error */
function showError(error) {
  toast(error.message, "bad");
}

/** @return {Promise<DiskUse[]>} */
async function load() {
  return (await list("/disk-use").catch(showError)) ?? [];
}

function selected() {
  return users.filter((user) => !group.value || user.groups.includes(group.value));
}

function draw() {
  const shown = selected();
  status.textContent = t("disk.total", { size: bytes(shown.reduce((sum, user) => sum + (user.usedBytes ?? 0), 0)) });
  table.set(shown);
}

/** @param {DiskUse} use */
function levelOf({ usedBytes, level }) {
  return usedBytes === undefined ? "–" : h(level === "ok" ? "span" : "strong", {}, t(`disk.level.${level}`));
}

/** Measures one home directory at a time, to limit the load on the disks. */
async function measure() {
  if (isMeasuring) return;
  isMeasuring = true;
  const all = selected();
  let number = 0;
  const showNext = () => (status.textContent = t("disk.measuring", { done: Math.min(++number, all.length), count: all.length }));
  showNext();
  const action = { method: "POST", path: "/disk-use/{}/measure", value: (/** @type {DiskUse} */ { user }) => user };
  await import("./batch.js").then(({ sendBatch }) => sendBatch(action, all, (_, response) => response.catch(showError).then(showNext))).catch(showError);
  users = await load();
  isMeasuring = false;
  draw();
}
