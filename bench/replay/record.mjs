// Records a user of the app bench/lib/faithful.R in Chromium: the page with its files, the first plot, then a click on
// the slider and the next plot, again and again.
//
//   node record.mjs ADDRESS-OF-THE-PAGE PROFILE-DIRECTORY > recording.json
//
// The recording: {files: [{path, digest}], socket: path, steps: [{pauseMs, send, digest}]}. Paths are below the page's,
// the first is the page; a step's digest is that of the outputs that answer it.
import { setTimeout as sleep } from 'node:timers/promises';
import { openChromium } from './chromium.mjs';
import { digest, linkMessage, outputsIn } from './shiny.mjs';

const CLICKS = [0.2, 0.8, 0.4, 0.9, 0.1, 0.7, 0.3]; // where on the slider
const THINK_MS = 750; // Shiny's slider adds 250
const TIMEOUT_MS = 60_000;
const [page, profile] = process.argv.slice(2);

const requests = [];
const recording = { files: [], socket: '', steps: [] };
let answeredAt;
let onAnswer;
const answer = () => new Promise((resolve) => (onAnswer = resolve));

function hear(event, { requestId, url, response, timestamp }) {
  if (event === 'Network.responseReceived' && response.url.startsWith(page) && response.status === 200)
    requests.push({ requestId, path: response.url.slice(page.length) });
  if (event === 'Network.webSocketCreated') recording.socket = url.replace(/^ws/, 'http').slice(page.length);
  const message = event.startsWith('Network.webSocketFrame') && linkMessage(response.payloadData);
  if (!message) return;
  if (event === 'Network.webSocketFrameSent')
    recording.steps.push({ pauseMs: Math.round(1000 * (timestamp - (answeredAt ?? timestamp))), send: message.text });
  else if (outputsIn(message.text)) {
    recording.steps.at(-1).digest = outputsIn(message.text);
    answeredAt = timestamp;
    onAnswer();
  }
}

setTimeout(() => {
  throw new Error(`the app at ${page} showed no plot within ${TIMEOUT_MS} ms`);
}, TIMEOUT_MS).unref();

const { tab, close } = await openChromium(profile, 'MAP * ~NOTFOUND, EXCLUDE 127.0.0.1', hear);
await tab('Network.enable');
await Promise.all([answer(), tab('Page.navigate', { url: page })]);
const expression = 'document.querySelector(".irs-line").getBoundingClientRect().toJSON()';
const slider = (await tab('Runtime.evaluate', { expression, returnByValue: true })).result.value;
for (const share of CLICKS) {
  await sleep(THINK_MS);
  const at = { x: slider.x + share * slider.width, y: slider.y + slider.height / 2, button: 'left', clickCount: 1 };
  const mouse = (type) => tab('Input.dispatchMouseEvent', { type, ...at });
  await Promise.all([answer(), mouse('mousePressed'), mouse('mouseReleased')]);
}
for (const { requestId, path } of requests) {
  const { body, base64Encoded } = await tab('Network.getResponseBody', { requestId });
  recording.files.push({ path, digest: digest(Buffer.from(body, base64Encoded ? 'base64' : 'utf8')) });
}
console.log(JSON.stringify(recording));
await close();
