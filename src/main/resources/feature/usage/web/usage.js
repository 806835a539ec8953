// Who used what: administrators see everybody's part, all others their own.
import { facts, get, list, me as askMe } from "./api.js";
import { timeChart } from "./chart.js";
import { fill, h } from "./dom.js";
import { frame, nameTab, toast } from "./frame.js";
import { money } from "./numbers.js";
import { dataTable } from "./table.js";
import { decimal, duration, n, now, percent, t } from "./words.js";
import { zoneHint } from "./zone.js";

/** From the bottom of a bar to its top. Who waits in line and what starts is of no use to anybody yet. */
const PARTS = ["used", "idle", "warm", "booting"];
const HOUR = 3600;

const me = facts().me ?? (await askMe());
const main = frame({ me });
nameTab(t("usage.title"));

const span = choice("span", ["today", "week", "month", "last-month", "year"], "month");
const what = choice("what", ["sessions", "machines"], "sessions");
const by = choice("by", me.admin ? ["user", "group", "app", "place"] : ["app"], me.admin ? "user" : "app");
const missing = h("p.sheet.attention", { hidden: true });
const sums = h("ul.facts.sums");
const chart = h("div");
const table = h("div.usage-table");
const none = h("p.empty", { hidden: true }, t("usage.none"));
const filled = h("div.filled", {}, h("section.sheet.usage", {}, chart, sums), table);
main.append(h("div.section-head", {}, h("h1", {}, t(me.admin ? "usage.title" : "usage.mine")), h("div.row.choose", {}, me.admin && what, span, me.admin && by)), zoneHint(), missing, none, filled);

let asked = 0;
/** titles of apps, by their ids */
const titles = new Map((await list("/app-titles").catch(() => [])).map(({ id, title }) => [id, title]));
look();

function choice(name, words, present) {
  return h("select", { "aria-label": t(`usage.${name}`), onchange: () => look() }, ...words.map((word) => h("option", { value: word, selected: word === present }, t(`usage.${name}.${word}`))));
}

/** First and last day of what is chosen, and into what it is divided. Days are the server's, wherever this browser is. */
function days() {
  const parts = new Intl.DateTimeFormat("en", { timeZone: facts().zone, year: "numeric", month: "numeric", day: "numeric" }).formatToParts(now());
  const number = (type) => Number(parts.find((part) => part.type === type).value);
  const day = (year, month, date) => new Date(Date.UTC(year, month, date)).toISOString().slice(0, 10);
  const [year, month, date] = [number("year"), number("month") - 1, number("day")];
  const last = day(year, month, date);
  return {
    today: [last, last, "hour"],
    week: [day(year, month, date - 6), last, "day"],
    month: [day(year, month, 1), last, "day"],
    "last-month": [day(year, month - 1, 1), day(year, month, 0), "day"],
    year: [day(year, 0, 1), last, "month"],
  }[span.value];
}

async function look() {
  const mine = ++asked;
  const [from, to, step] = days();
  const path = `/usage?from=${from}&to=${to}${what.value === "machines" ? "&machines=true" : ""}`;
  try {
    const [overTime, each] = await Promise.all([get(`${path}&by=all&step=${step}`), get(`${path}&by=${by.value}`)]);
    if (mine === asked) show(overTime, each);
  } catch (trouble) {
    if (trouble.status !== 401) toast(trouble.message, "bad");
  }
}

function show(overTime, each) {
  missing.hidden = each.silent.length === 0;
  missing.textContent = t("usage.silent", { nodes: each.silent.join(", ") });
  none.hidden = each.items.length > 0;
  filled.hidden = each.items.length === 0;
  chart.replaceChildren(bars(overTime));
  fill(sums, ...sentences(overTime.items).map((words) => h("li", {}, words)));
  table.replaceChildren(rows(each.items));
}

function seconds(line, part) {
  return part === "booting" ? line.bootingSeconds + line.waitingSeconds : line[`${part}Seconds`];
}

function total(lines, part) {
  return lines.reduce((sum, line) => sum + seconds(line, part), 0);
}

/** Always in hours, so that the cells of a row can be compared. */
function hours(value) {
  return value > 0 && value < HOUR / 10 ? `< ${decimal(0.1)} h` : `${decimal(value / HOUR)} h`;
}

/** What waits warm costs, and spares people a wait: the two are read together. */
function sentences(lines) {
  const taken = total(lines, "used") + total(lines, "idle");
  const starts = lines.reduce((sum, line) => sum + line.starts, 0);
  const waited = lines.reduce((sum, line) => sum + line.waitedSeconds, 0);
  return [
    t("usage.sum", { used: hours(total(lines, "used")), idle: hours(total(lines, "idle")) }),
    taken > 0 && t("usage.warm", { warm: hours(total(lines, "warm")), share: percent((100 * total(lines, "warm")) / taken) }),
    starts > 0 && n("usage.waited", starts, { time: duration((1000 * waited) / starts) }),
  ].filter(Boolean);
}

function bars({ from, until, zone, items }) {
  return timeChart({
    title: t("usage.over-time"),
    from: Date.parse(from),
    until: Date.parse(until),
    zone,
    series: PARTS.map((part) => ({ name: t(`usage.part.${part}`), shape: "bar" })),
    points: items.map((line) => ({ from: Date.parse(line.from), until: Date.parse(line.until), values: PARTS.map((part) => seconds(line, part)) })),
    format: hours,
    axis: { unit: HOUR, minTop: 0.5 },
  });
}

function nameOf({ name }) {
  if (by.value === "user" && name === "_visitors") return t("usage.visitors");
  return (by.value === "app" && titles.get(name)) || name || t("usage.nobody");
}

function rows(items) {
  const paid = items.some((line) => line.money > 0);
  const columns = ["used", "idle", "warm", "booting", "cpu", "memory", paid && "money"].filter(Boolean);
  const fields = { cpu: "cpuSeconds", memory: "memoryGibHours", money: "money" };
  const formats = { memory: decimal, money };
  const value = (line, id) => (id in fields ? line[fields[id]] : seconds(line, id));
  const name = (column) => t(PARTS.includes(column) ? `usage.part.${column}` : `usage.column.${column}`);
  const sorted = [...items].sort((a, b) => seconds(b, "used") + seconds(b, "idle") - seconds(a, "used") - seconds(a, "idle"));
  const label = t(`usage.by.${by.value}`);
  const report = dataTable({
    label,
    key: (line) => line.name,
    filter: t("table.filter"),
    columns: [
      { id: "owner", label, header: true, value: nameOf },
      ...columns.map((id) => ({ id, label: name(id), numeric: true, descending: true, value: (line) => value(line, id), cell: (line) => (formats[id] ?? hours)(value(line, id)) })),
    ],
  });
  report.set(sorted);
  return report.element;
}
