// Many users do what record.mjs has recorded, again and again, each visit as a browser with an empty cache.
//
//   node replay.mjs RECORDING ROUTES USERS SECONDS PIDS-OF-THE-PROXY PIDS-OF-R
//
// ROUTES is as for bench/load; users are dealt out to its lines in turn. Pids are comma-separated.
// Users come one after the other within the length of a visit; what they begin in the SECONDS after that is counted.
// Prints a line of JSON. Every file and every output must be the recorded one: another ends the replay.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import http from 'node:http';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';
import { digest, linkMessage, outputsIn } from './shiny.mjs';
import { openWebSocket } from './websocket.mjs';

const CONNECTIONS = 6; // of a browser to one host
const ACK_MESSAGES = 32; // as link.js
const TIMEOUT_MS = 60_000; // for the last answers

const recording = JSON.parse(readFileSync(process.argv[2], 'utf8'));
const routes = readFileSync(process.argv[3], 'utf8').trim().split('\n').map((line) => line.split(' '));
const [users, seconds] = process.argv.slice(4, 6).map(Number);
const [proxyPids, rPids] = process.argv.slice(6).map((list) => list.split(','));
const visitMs = recording.steps.reduce((sum, step) => sum + step.pauseMs, 0);
const from = performance.now() + visitMs;
const until = from + 1000 * seconds;
const waits = { page: [], output: [] };
const isOver = () => performance.now() > until;

async function timed(what, work) {
  const begun = performance.now();
  await work();
  if (begun >= from && begun <= until) waits[what].push(performance.now() - begun);
}

async function get({ page, headers }, agent, file) {
  const [answer] = await once(http.get(new URL(file.path, page), { agent, headers }), 'response');
  const sent = await buffer(answer);
  const body = answer.headers['content-encoding'] === 'gzip' ? await promisify(gunzip)(sent) : sent;
  if (answer.statusCode !== 200 || digest(body) !== file.digest)
    throw new Error(`${page}${file.path} is not what was recorded: status ${answer.statusCode}, ${body.length} bytes`);
}

async function loadPage(user) {
  const agent = new http.Agent({ keepAlive: true, maxSockets: CONNECTIONS });
  const [page, ...files] = recording.files;
  await get(user, agent, page);
  await Promise.all(files.map((file) => get(user, agent, file)));
  agent.destroy();
}

async function awaitOutputs(socket, step) {
  for (let outputs; outputs !== step.digest; ) {
    const message = linkMessage(await socket.receive());
    if (!message) continue;
    if (message.number % ACK_MESSAGES === 0) socket.send(`a${message.number}`);
    outputs = outputsIn(message.text);
    if (outputs && outputs !== step.digest) throw new Error(`not the recorded outputs: ${message.text.slice(0, 300)}`);
  }
}

async function visit(user) {
  let socket;
  await timed('page', async () => {
    await loadPage(user);
    socket = await openWebSocket(new URL(recording.socket, user.page), user.headers);
    socket.send('h 1 new');
    const hello = await socket.receive();
    if (!hello.startsWith('h 1 new ')) throw new Error(`R refused the page: ${hello}`);
  });
  for (const [index, step] of recording.steps.entries()) {
    await sleep(step.pauseMs * user.haste());
    if (isOver()) break;
    socket.send(`m${index + 1} ${step.send}`);
    if (step.digest) await timed('output', () => awaitOutputs(socket, step));
  }
  socket.send('b');
  await socket.close();
}

/** Factors from 0.5 to 1.5, or users would fall into step; the same ones for every proxy. Park and Miller's generator. */
function factors(seed) {
  let state = (seed + 1) * 7_368_787;
  return () => 0.5 + (state = (state * 48_271) % 2_147_483_647) / 2_147_483_647;
}

async function beUser(number) {
  const [host, prefix, , cookie] = routes[number % routes.length];
  const user = { page: `http://${host}${prefix}/`, headers: { Cookie: cookie, 'Accept-Encoding': 'gzip' }, haste: factors(number) };
  await sleep((visitMs * number) / users);
  while (!isOver()) await visit(user);
}

/** Hundredths of a second of CPU so far, see proc(5); strangers are counted as in bench/load/text.c. */
function cpuTicks() {
  const sum = (file, fields) => {
    const words = readFileSync(file, 'utf8').replace(/.*\) /, '').split(/\s+/);
    return fields.reduce((all, field) => all + Number(words[field]), 0);
  };
  const of = (pids) => pids.reduce((all, pid) => all + sum(`/proc/${pid}/stat`, [11, 12]), 0);
  const [proxy, r, replayer] = [proxyPids, rPids, ['self']].map(of);
  return { proxy, r, replayer, others: sum('/proc/stat', [1, 2, 3, 8]) - proxy - r - replayer };
}

/** Percent of a core, while answers are counted. */
async function cpuShares() {
  await sleep(from - performance.now());
  const before = cpuTicks();
  await sleep(until - performance.now());
  const share = ([who, ticks]) => [`${who}_percent`, Math.round((10 * Math.max(0, ticks - before[who])) / seconds) / 10];
  return Object.fromEntries(Object.entries(cpuTicks()).map(share));
}

function quantile(figures, q) {
  return Math.round(figures.toSorted((a, b) => a - b)[Math.ceil(q * figures.length) - 1] ?? 0);
}

setTimeout(() => {
  throw new Error(`answers are missing ${TIMEOUT_MS} ms after the end`);
}, until + TIMEOUT_MS).unref();
const [shares] = await Promise.all([cpuShares(), ...Array.from({ length: users }, (_, number) => beUser(number))]);
if (!waits.output.length) throw new Error('no output was asked for: give it more seconds');
console.log(JSON.stringify({
  test: 'replay',
  users,
  outputs: waits.output.length,
  p50_ms: quantile(waits.output, 0.5),
  p95_ms: quantile(waits.output, 0.95),
  page_p95_ms: quantile(waits.page, 0.95),
  ...shares,
}));
