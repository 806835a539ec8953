// The REST interface, as pages use it.
import { whileLoading } from "./loading.js";
import { skew, t } from "./words.js";

const ROOT = "/api/v1";
const SIGNED_OUT = "/sign-in?out";
const SHOWN = [400, 403, 404, 409, 413, 429]; // what somebody did may be refused, and they read why
let token = "";
let signingOut = false;
let reading = new AbortController();
let isLookingWhy = false;
let toldWhy = false;
/** Shows that the user has recently re-authenticated. */
let confirmation = confirmedElsewhere() || storedConfirmation();

/** An API error. `word` is its code, and `cause` is the response's `detailMessage`. */
export class Trouble extends Error {
  constructor(status, message, word = "", cause) {
    super(message, { cause });
    this.status = status;
    this.word = word;
  }
}

/** A provider leads back here with it. It is taken off the address, which people copy. */
function confirmedElsewhere() {
  const [, given = ""] = /^#confirmed=(.+)$/.exec(location.hash) ?? [];
  if (given) history.replaceState(null, "", location.pathname + location.search);
  return given && keep(given);
}

/** The tab keeps it only if no app can read this origin's storage (ADR 12), and forgets it a minute before it expires. */
function keep(given) {
  try {
    if (facts().isolated) sessionStorage.setItem("confirmation", JSON.stringify({ given, csrf: facts().me?.csrf, until: Date.now() + 29 * 60_000 }));
  } catch {
    // storage is blocked, so only this page keeps it
  }
  return given;
}

/** The CSRF token changes with each sign-in. */
function storedConfirmation() {
  try {
    const { given, csrf, until } = JSON.parse(sessionStorage.getItem("confirmation") ?? "{}");
    return until > Date.now() && csrf === facts().me?.csrf ? given : "";
  } catch {
    return "";
  }
}

export function facts() {
  return JSON.parse(document.getElementById("facts").textContent || "{}");
}

/** Unsafe calls return this token; it comes with `me`, in the facts of a page or from the API. */
export function remember(me) {
  token = me?.csrf ?? "";
  return me;
}

export async function me() {
  return remember(await get("/me"));
}

/** @param {number[]} expected refusals for which the caller has a way on: they are thrown too, but browsers don't log them */
export async function get(path, ...expected) {
  return whileLoading(poll(path, ...expected));
}

/** Like `get`, but without the loading indicator, for a request that the server holds until it has news. */
export async function poll(path, ...expected) {
  return (await call("GET", path, expected)).json();
}

export async function list(path) {
  return (await get(path)).items ?? [];
}

export async function text(path, ...expected) {
  return whileLoading(call("GET", path, expected).then((answer) => answer.text()));
}

export async function post(path, body = {}) {
  return unsafe("POST", path, body);
}

export async function remove(path) {
  return unsafe("DELETE", path);
}

/** @param {File} file as it was chosen */
export async function upload(path, file) {
  return unsafe("POST", path, file);
}

/** Whether it still holds only the server knows. */
export function hasProved() {
  return confirmation !== "";
}

/** Says again who one is; what needs that may be done for some minutes then. */
export async function prove(user, password) {
  ({ confirmation } = await (await unsafe("POST", "/confirmation", { user, password })).json());
  keep(confirmation);
}

/**
 * What the page still asks for is refused from now on, and must lead nobody to another page than the one returned.
 * @return where to go on: the provider that signed them in has a say too
 */
export async function signOut() {
  signingOut = true;
  reading.abort();
  dispatchEvent(new Event("signing-out"));
  try {
    const answer = await post("/sign-out");
    return answer.status === 200 ? ((await answer.json()).next ?? SIGNED_OUT) : SIGNED_OUT;
  } catch (trouble) {
    if (trouble.status === 401) return SIGNED_OUT;
    signingOut = false;
    reading = new AbortController();
    dispatchEvent(new Event("still-signed-in"));
    throw trouble;
  }
}

/** Paths outside the API too: signing out is a page's business. */
async function unsafe(method, path, body) {
  if (!token) await me();
  return call(method, path, SHOWN, body);
}

async function call(method, path, expected, body) {
  const url = path.startsWith("/sign-out") ? path : ROOT + path;
  const isFile = body instanceof Blob;
  const headers = headersOf(method !== "GET" && (isFile ? "text/csv" : "application/json"), expected);
  let answer;
  try {
    const signal = method === "GET" ? reading.signal : undefined;
    answer = await fetch(url, { method, headers, signal, body: isFile ? body : body && JSON.stringify(body), redirect: "follow" });
  } catch {
    throw new Trouble(signingOut ? 401 : 0, t("trouble.unreachable"));
  }
  adjust(answer.headers.get("Date"));
  return answerOf(answer);
}

/** @param type of the body of an unsafe call */
export function headersOf(type, expected = SHOWN) {
  const headers = { Accept: "application/json, application/problem+json, text/plain", "X-Carrel-Expects": [401, ...expected].join(" ") };
  return type ? { ...headers, "X-Carrel-Token": token, "X-Carrel-Confirmation": confirmation, "Content-Type": type } : headers;
}

export async function answerOf(answer) {
  const status = statusOf(answer);
  if (status < 300) return answer;
  if (status === 401) toSignIn();
  const problem = await answer.json().catch(() => ({}));
  const sentence = problem.detail || problem.title || t("trouble.status", { status });
  const said = problem.detailMessage;
  const words = said && status !== 401 && (await import("./said.js").catch(() => undefined))?.translated(said);
  throw new Trouble(status, words || sentence, problem.type?.replace("urn:carrel:", ""), said);
}

/** A refusal that was expected comes as 200: ExpectedRefusals.java. */
function statusOf(answer) {
  return Number(answer.headers.get("X-Carrel-Status") ?? answer.status);
}

function adjust(date) {
  const served = Date.parse(date ?? "");
  // whole seconds only: a smaller difference is the header's rounding
  if (served) skew.ms = Math.abs(served - Date.now()) > 2000 ? served - Date.now() : 0;
}

/** Who was signed out elsewhere is led to the page that says so, where no proxy signs them in again unasked. */
export async function stillIn() {
  isLookingWhy = true;
  const status = await fetch(`${ROOT}/me`, { headers: { "X-Carrel-Expects": "401" } }).then(statusOf, () => 0);
  isLookingWhy = false;
  if (status === 401) toSignIn("out&");
}

/** @param how `out&` says why, and stands over what other questions of this page find */
function toSignIn(how = "") {
  if (signingOut || isLookingWhy || toldWhy) return;
  toldWhy = how !== "";
  location.assign(`/sign-in?${how}next=${encodeURIComponent(location.pathname + location.search)}`);
}
