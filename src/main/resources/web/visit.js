// Makes the visitors' page go on without being loaded again and again: it follows the start, or asks for its place in
// line. All words are in the page already; without this script the page loads itself anew instead.
import { answerFrame, signInByWindow } from "./popup.js";
import { follow } from "./stream.js";

const { state: shown, grant, next, pauseMs, elapsedMs, usualMs, beside, stages } = JSON.parse(document.getElementById("facts").textContent);
const said = document.getElementById("said");
let fetched; // percent of what is on its way
let gone = false;
let here = next || location.href; // where the place in line is kept

if (beside) start();
else if (shown === "sign-in") signInByWindow(document.querySelector(".button"));
else if (grant) answerFrame(grant);
else if (next !== undefined && pauseMs > 0) line();

function start() {
  const began = performance.now() - elapsedMs;
  follow(`${beside}/events`, { state: found });
  // a stream that something between us holds back must not hold the page
  setInterval(async () => {
    const answer = await fetch(`${beside}/state`, { headers: { Accept: "application/json", "X-Carrel-Expects": "401 404" } }).catch(() => undefined);
    if (answer?.ok && !answer.headers.has("X-Carrel-Status")) found(await answer.json());
    else if (answer) go(); // the page itself says what is wrong
  }, pauseMs);
  const bar = document.querySelector("progress");
  // as the server reckons it: by the usual time, ever slower, and never whole before it is
  setInterval(() => {
    if (fetched !== undefined) bar.value = fetched;
    else if (usualMs) bar.value = 100 * (1 - Math.exp((-1.6 * (performance.now() - began)) / usualMs));
    else bar.removeAttribute("value");
  }, 200);
}

function found({ state, stage, percent }) {
  fetched = percent ?? undefined;
  if (state !== "reserved" && state !== "starting") go();
  else if (stages[stage] && said.textContent !== stages[stage]) said.textContent = stages[stage];
}

/** The app is at this very address now. What was shown stays until the browser has something to show of it. */
function go() {
  if (gone) return;
  gone = true;
  const bar = document.querySelector("progress");
  if (bar?.hasAttribute("value")) bar.value = 100;
  location.reload();
}

/** Asks again, and changes only what is new: a reader hears a new place once. */
async function line() {
  const answer = await fetch(here, { headers: { Accept: "text/html", "X-Carrel-Expects": "503" }, redirect: "manual" }).catch(() => undefined);
  if (answer?.type === "opaqueredirect") return location.replace(here);
  if (answer) {
    const fresh = new DOMParser().parseFromString(await answer.text(), "text/html");
    const facts = fresh.getElementById("facts")?.textContent;
    here = (facts && JSON.parse(facts).next) || here;
    const state = fresh.querySelector("main")?.className;
    if (state !== document.querySelector("main").className) return location.replace(here);
    for (const id of ["said", "more"]) {
      const words = fresh.getElementById(id).textContent;
      if (document.getElementById(id).textContent !== words) document.getElementById(id).textContent = words;
    }
  }
  setTimeout(line, pauseMs);
}
