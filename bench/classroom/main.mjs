// Measures one row of bench/class on one server. bench/class ends the server and its sessions afterwards.
import { writeFileSync } from 'node:fs';
import { carrel } from './carrel.mjs';
import { notebooksKept, sessionsInUse } from './density.mjs';
import { openFaithful } from './faithful.mjs';
import { hub } from './hub.mjs';
import { openNotebook } from './notebook.mjs';
import { options, progress } from './options.mjs';
import { pageLoads } from './pages.mjs';

/**
 * @typedef {object} Server
 * @property {string} signInPath
 * @property {string} homePath
 * @property {(user: string, path: string, isRunning: boolean) => string} linkTo the fastest link to a page of JupyterLab
 * @property {() => Promise<void>} start
 * @property {(user: string) => Promise<Account>} signIn
 */
/**
 * @typedef {object} Account
 * @property {(app: string) => Promise<import('./client.mjs').Client>} startSession returns when the session is ready
 * @property {() => Promise<void>} stopSession
 */
/** @typedef {(figures: object) => void} Save */

const result = {};

/** @type {Save} */
function save(figures) {
  progress(JSON.stringify(figures));
  writeFileSync(`${options.out}/${options.server}-${options.row}.json`, JSON.stringify(Object.assign(result, figures)));
}

const server = options.server === 'hub' ? hub : carrel;
save({ date: new Date(), memoryLimitMib: Number(options.memory), swapLimitMib: Number(options.swap) });
await server.start();
if (options.row === 'pages') await pageLoads(server, save);
else if (options.row === 'kept') await notebooksKept(server, save);
else await sessionsInUse(server, save, options.row === 'shiny' ? openFaithful : openNotebook);
save({ isComplete: true });
process.exit();
