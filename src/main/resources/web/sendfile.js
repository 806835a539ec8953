// Uploads one file to the REST API.
import { answerOf, headersOf, Trouble } from "./api.js";
import { t } from "./words.js";

/**
 * `fetch` does not report upload progress.
 * @param {string} url
 * @param {Blob} file
 * @param {string} type
 * @param {(part: number) => void} progress
 * @param {AbortSignal} signal
 * @return {Promise<Response>}
 */
export function sendFile(url, file, type, progress, signal) {
  signal.throwIfAborted();
  return new Promise((settle, fail) => {
    const request = new XMLHttpRequest();
    request.open("POST", url);
    for (const [name, value] of Object.entries(headersOf(type))) request.setRequestHeader(name, value);
    request.upload.onprogress = ({ loaded, total }) => progress(loaded / total);
    request.onload = () => settle(answerOf(new Response(request.response || null, { status: Number(request.getResponseHeader("X-Carrel-Status") ?? request.status) })));
    request.onerror = request.onabort = () => fail(new Trouble(0, t("trouble.unreachable")));
    const abort = () => request.abort();
    signal.addEventListener("abort", abort);
    request.onloadend = () => signal.removeEventListener("abort", abort);
    request.send(file);
  });
}
