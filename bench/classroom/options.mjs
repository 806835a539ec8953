// The options that bench/class passes for one row on one server.
import { parseArgs } from 'node:util';

const NAMES = ['server', 'row', 'out', 'work', 'group', 'program', 'environment', 'password', 'hash', 'limit', 'seconds', 'rounds',
  'memory', 'swap'];

export const options = /** @type {Record<string, string>} */ (
  parseArgs({ options: Object.fromEntries(NAMES.map((name) => [name, { type: 'string' }])) }).values
);

/** The port is always free, because each run has its own network namespace. */
export const PORT = 8000;
export const STUDENTS = Array.from({ length: Number(options.limit) }, (_, index) => `student${index + 1}`);
/** The user whose cold starts and page loads are timed. */
export const TESTER = 'tester';

/** @param {string} message */
export function progress(message) {
  console.error(`bench: ${options.server} ${options.row}, ${Math.round(process.uptime())} s: ${message}`);
}
