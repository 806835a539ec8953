// Applies one operation to many rows in one request, and passes on each row's response as it arrives (ADR 156).
import { answerOf, headersOf, me, Trouble } from "./api.js";
import { t } from "./words.js";

/**
 * @template Row
 * @typedef {object} RowAction
 * @property {string} method
 * @property {string} path the path of a single request, with `{}` in the place of a row's value
 * @property {(row: Row) => string} value must be encoded as in a URL
 * @property {object} [body]
 * @property {number[]} [continueAfter] the error statuses after which further rows start; by default, all except 401
 */

const ROOT = "/api/v1";
const MAX_ROWS = 5000;
/** The server accepts 64 KiB of JSON. */
const MAX_BYTES = 65_000;

/**
 * Throws if the request fails as a whole or is interrupted. Rows that were running may then still finish.
 * @template Row
 * @param {RowAction<Row>} action
 * @param {Row[]} rows
 * @param {(row: Row, response: Promise<Response>) => Promise<unknown>} onRow the promise fails as a single request would
 * @param {AbortSignal} [signal] keeps further rows from starting
 */
export async function sendBatch({ method, path, value, body, continueAfter }, rows, onRow, signal) {
  const request = { method, path: ROOT + path, body, continueAfter };
  let isStopped = false;
  const receive = async (/** @type {Row} */ row, /** @type {Promise<Response>} */ response) => {
    await response.catch(({ status }) => (isStopped ||= status === 401 || continueAfter?.includes(status) === false));
    await onRow(row, response);
  };
  const sendOne = (/** @type {Row} */ row) =>
    send(method, request.path.split("{}").join(value(row)), method === "POST" ? (body ?? {}) : undefined);
  try {
    for (const part of split(rows, value, MAX_BYTES - new Blob([JSON.stringify(request)]).size)) {
      if (isStopped || signal?.aborted) return;
      const stream =
        part.length > 1 &&
        (await send("POST", `${ROOT}/batch`, { ...request, values: part.map(value) }, signal).catch(ignoreMissing));
      let count = 0;
      if (stream) {
        for await (const result of rowEvents(stream)) {
          count++;
          await receive(
            part[result.index],
            answerOf(new Response(result.body || null, { status: result.status, headers: result.headers })),
          );
        }
      } else {
        while (count < part.length && !isStopped && !signal?.aborted)
          await receive(part[count], sendOne(part[count++]));
      }
      if (count < part.length && !isStopped) throw interrupted();
    }
  } catch (error) {
    if (!signal?.aborted) throw error;
  }
}

/**
 * COMPAT(0.17.0): During an upgrade, the request may reach a gateway that has no batches.
 * @param {unknown} error
 */
function ignoreMissing(error) {
  if (error instanceof Trouble && error.status === 404) return undefined;
  throw error;
}

/**
 * @template Row
 * @param {Row[]} rows
 * @param {(row: Row) => string} value
 * @param {number} maxBytes
 */
function split(rows, value, maxBytes) {
  /** @type {Row[][]} */
  const parts = [];
  let bytes = Infinity;
  for (const row of rows) {
    const size = value(row).length + '"",'.length;
    if (bytes + size > maxBytes || parts[parts.length - 1].length === MAX_ROWS) {
      parts.push([]);
      bytes = 0;
    }
    parts[parts.length - 1].push(row);
    bytes += size;
  }
  return parts;
}

/**
 * @param {string} method
 * @param {string} url
 * @param {object} [body]
 * @param {AbortSignal} [signal]
 * @return {Promise<Response>}
 */
async function send(method, url, body, signal) {
  if (!new Headers(headersOf("application/json")).get("X-Carrel-Token")) await me();
  const headers = { ...headersOf("application/json"), Accept: "*/*" };
  const response = await fetch(url, { method, headers, signal, body: body && JSON.stringify(body) }).catch(() =>
    Promise.reject(interrupted()),
  );
  return answerOf(response);
}

/**
 * An `EventSource` cannot send a POST request, so this function reads the events itself.
 * @param {Response} response
 */
async function* rowEvents(response) {
  const reader = /** @type {ReadableStream<any>} */ (response.body).pipeThrough(new TextDecoderStream()).getReader();
  const read = () => reader.read().catch(() => Promise.reject(interrupted()));
  let rest = "";
  for (let piece = await read(); !piece.done; piece = await read()) {
    const events = (rest + piece.value).split("\n\n");
    rest = events.pop() ?? "";
    for (const event of events) if (event.startsWith("event: row\n")) yield JSON.parse(event.slice(event.indexOf("{")));
  }
}

/** The server may have finished rows whose results never arrived. */
function interrupted() {
  return new Trouble(0, t("trouble.interrupted"));
}
