// Prints the results that bench/class has saved as a Markdown table.
//
//   node report.mjs DIRECTORY
import { existsSync, readFileSync } from 'node:fs';
import { quantile } from './timing.mjs';

/** @typedef {Record<string, any>} Result the figures that one row has saved */

const MAX_P95_MS = 2000;

const median = (/** @type {number[]} */ figures) => quantile(figures, 0.5);
const seconds = (/** @type {number} */ ms) => `${(ms / 1000).toFixed(2)} s`;
/** @type {(visits: Result[], field: string) => number} */
const medianOf = (visits, field) => median(visits.map((visit) => visit[field]));

/**
 * @param {string} server
 * @param {string} row
 * @returns {Result | undefined}
 */
function load(server, row) {
  const file = `${process.argv[2]}/${server}-${row}.json`;
  return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
}

/** @param {Result} result */
function count({ sessions, stoppedBy, answers, p95Ms, failures, intact = sessions, memoryLimitMib, swapMib, swapLimitMib }) {
  if (swapMib > swapLimitMib) return "not valid, because the machine's own swap was used";
  if (!answers) return 'no answer was timed';
  const details = `on ${Number((memoryLimitMib / 1024).toFixed(1))} GiB (p95 ${seconds(p95Ms)})`;
  if (failures || intact < sessions || p95Ms > MAX_P95_MS) return `**failed** at ${sessions} ${details}, with ${failures} failed requests`;
  return `${stoppedBy ? '' : 'at least '}${sessions} ${details}`;
}

/** @param {Result} result */
function wake({ wakesMs, coldStartsMs }) {
  if (!wakesMs.length) return 'no timed notebook was on the disk';
  const [wakeMs, coldMs] = [wakesMs, coldStartsMs].map(median);
  return `${(wakeMs / coldMs).toFixed(2)} (${seconds(wakeMs)} of ${seconds(coldMs)})`;
}

/** @type {(kind: string) => (result: Result, server: string) => string} */
const visitTime = (kind) => (result, server) => {
  const [ms, hub] = [medianOf(result[kind], 'ms'), load('hub', 'pages')];
  return seconds(ms) + (server === 'carrel' && hub?.isComplete ? ` (${(ms / medianOf(hub[kind], 'ms')).toFixed(2)} of JupyterHub)` : '');
};

/** @type {(kind: string) => (result: Result) => string} */
const visitBytes = (kind) => (result) => {
  const [atResult, settled] = ['bytes', 'settledBytes'].map((field) => (medianOf(result[kind], field) / 1e6).toFixed(2));
  return `${atResult} MB (${settled} MB a second later)`;
};

/** @type {[title: string, row: string, format: (result: Result, server: string) => string, target: string, goal: string][]} */
const LINES = [
  ['JupyterLab sessions in use, without swap', 'jupyter', count, '35', '50'],
  ['Shiny sessions in use, without swap', 'shiny', count, '35', '50'],
  ['Notebooks with 40 MB of data kept with swap, a tenth in use', 'kept', count, '150', '300'],
  ['Notebooks whose data was intact', 'kept', ({ intact, fromDisk }) => `${intact} (${fromDisk} read from the disk)`, 'all', ''],
  ['First answer from swap, as a share of a cold start', 'kept', wake, '0.3', '0.1'],
  ['Download of the first JupyterLab session', 'pages', visitBytes('first'), '1.6 MB', '1.2 MB'],
  ['Download of the second session', 'pages', visitBytes('later'), '0.3 MB', '0.1 MB'],
  ['Click to first result, first visit', 'pages', visitTime('first'), '0.7', '0.5'],
  ['Click to first result, later visit', 'pages', visitTime('later'), '1.0', '0.6'],
  ['Click to first result, later visit, editor started early', 'pages', visitTime('early'), '', ''],
];

console.log('| Measurement | Carrel | JupyterHub | Target | Stretch goal |\n|---|---|---|---|---|');
for (const [title, row, format, target, goal] of LINES) {
  const cells = ['carrel', 'hub'].map((server) => {
    const result = load(server, row);
    if (!result) return 'not measured';
    return result.isComplete ? format(result, server) : 'not finished';
  });
  console.log(`| ${[title, ...cells, target, goal].join(' | ')} |`);
}
