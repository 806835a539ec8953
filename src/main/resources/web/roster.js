// Importing a class list: the file, the preview and the result.
import { upload } from "./api.js";
import { dialog } from "./dialogs.js";
import { h } from "./dom.js";
import { ask, field } from "./formdialogs.js";
import { toast } from "./frame.js";
import { showInvitations } from "./invitationlinks.js";
import { n, t, userName } from "./words.js";

/** @typedef {{ line: number, user?: string, name?: string, groups: string[], what: string, why?: string, note?: string, link?: string, mailed: boolean }} Line */
/** @typedef {{ items: Line[], guessed?: string, headerLine?: number, columns?: { title: string, readAs: string[] }[], invited?: number, unsent?: number }} Roster */

/** What the importing page provides. Only administrators choose groups. @typedef {{ path: string, introduction: string, mail: boolean, change: Function, groupsOf?: Function }} Page */

/** Rows that are skipped or have a note are always shown. */
const MAX_ORDINARY_ROWS = 300;

/** @param {Page} page */
export function choose(page) {
  const fields = [
    h("p", {}, page.introduction),
    field("file", t("roster.file"), { type: "file", accept: ".csv,.tsv,.txt,text/csv,text/plain", required: true }),
    page.groupsOf && field("groups", t("roster.groups")),
    page.mail && h("label.check", {}, h("input", { type: "checkbox", name: "mail" }), t("roster.mail")),
  ];
  ask(t("people.import"), t("roster.look"), fields, async (/** @type {FormData} */ typed) => {
    const how = new URLSearchParams(page.groupsOf ? { groups: page.groupsOf(typed).join(",") } : {});
    const file = /** @type {File} */ (typed.get("file"));
    const plan = await page.change(() => upload(`${page.path}?${how}`, file));
    if (!plan) return;
    how.set("apply", "true");
    if (typed.get("mail")) how.set("mail", "true");
    show(plan, async () => {
      const done = await apply(() => page.change(() => upload(`${page.path}?${how}`, file)));
      if (done) finish(plan, done, how.has("mail"));
      else toast(t("roster.interrupted"), "bad");
    });
  });
}

/**
 * One request sends only as many emails as it has time for, so it is repeated while it makes progress.
 * @param {() => Promise<Roster | undefined>} request
 */
async function apply(request) {
  let done = await request();
  // Five requests outlast the minute after which a mail server's rate limit ends.
  for (let before = Infinity, stalled = 0; done?.unsent; ) {
    stalled = done.unsent < before ? 0 : stalled + 1;
    if (stalled === 5) break;
    before = done.unsent;
    toast(t("roster.sending", { count: before }));
    const next = await request();
    if (!next) break;
    done = next;
  }
  return done;
}

/**
 * @param {Roster} plan
 * @param {() => void} go
 */
function show(plan, go) {
  const count = (/** @type {string} */ what) => plan.items.filter((line) => line.what === what).length;
  const changes = count("new") + count("changed") + count("asked");
  const toCheck = plan.items.filter((line) => line.why || line.note);
  const ordinary = plan.items.filter((line) => !line.why && !line.note && line.what !== "same");
  const close = h("button.plain", { type: "button" }, t("frame.cancel"));
  const take = (changes > 0 || !!plan.invited) && h("button.primary", { type: "button", autofocus: true }, changes > 0 ? n("roster.take", changes) : t("people.make-links"));
  const box = dialog(
    t("people.import"),
    columnsOf(plan),
    plan.guessed && h("p.alert", {}, t("roster.guessed", { encoding: plan.guessed })),
    h("p", {}, t("roster.sum", { new: count("new"), changed: count("changed"), same: count("same"), skipped: count("skipped") }), count("asked") > 0 && ` ${t("roster.asked-count", { count: count("asked") })}`, !!plan.invited && ` ${t("roster.invited", { count: plan.invited })}`),
    h(
      "div.table-box.roster",
      { tabindex: "0", role: "region", "aria-label": t("people.import") },
      h("table", {}, h("tbody", {}, toCheck.map(row), ordinary.slice(0, MAX_ORDINARY_ROWS).map(row))),
    ),
    ordinary.length > MAX_ORDINARY_ROWS && h("p.hint", {}, t("roster.more", { count: ordinary.length - MAX_ORDINARY_ROWS })),
    h("div.row.end", {}, close, take),
  );
  box.classList.add("wide");
  close.onclick = () => box.close();
  if (take)
    take.onclick = () => {
      box.close();
      go();
    };
}

/** @param {Roster} plan */
function columnsOf({ columns = [], headerLine = 1 }) {
  if (columns.length === 0) return h("p", {}, t("roster.no-header"));
  const used = columns.filter(({ readAs }) => readAs.length > 0).map(({ title, readAs }) => t("roster.read-as", { title, use: readAs.map((use) => t(`roster.column.${use}`)).join(" + ") }));
  const ignored = columns.filter(({ readAs }) => readAs.length === 0).map(({ title }) => title);
  return h(
    "div",
    {},
    h("p", {}, t("roster.columns", { columns: used.join(", ") })),
    ignored.length > 0 && h("p.hint", {}, t("roster.ignored", { columns: ignored.join(", ") })),
    headerLine > 1 && h("p.hint", {}, t("roster.header", { line: headerLine })),
  );
}

/** @param {Line} line */
function row(line) {
  const remark = line.why ?? line.note;
  return h(
    "tr",
    {},
    h("td", {}, line.line > 0 ? t("roster.line", { line: line.line }) : ""),
    h("td", {}, t(`roster.${line.what}`)),
    h("td.c-person", {}, line.user && userName(line.user), line.name && ` (${line.name})`, remark && h("p.remark", { lang: "en" }, remark)),
    h("td", {}, line.groups.join(", ")),
  );
}

/**
 * @param {Roster} plan
 * @param {Roster} done
 * @param {boolean} byMail
 */
function finish(plan, done, byMail) {
  const announced = new Set(plan.items.filter(({ why }) => why).map(({ line }) => line));
  const refused = done.items.filter(({ line, why }) => why && !announced.has(line));
  if (refused.length > 0) toast(t("roster.refused", { users: namesOf(refused), why: refused[0].why }), "bad");
  const invited = done.items.filter((line) => line.link);
  if (invited.length === 0) return;
  const unsent = invited.filter((line) => !line.mailed);
  const mailed = t("roster.sent", { sent: invited.length - unsent.length, unsent: namesOf(unsent) || 0 });
  showInvitations(invited, byMail ? mailed : t("roster.hand-out"));
}

/** @param {Line[]} lines */
function namesOf(lines) {
  return lines.map(({ user = "" }) => userName(user)).join(", ");
}
