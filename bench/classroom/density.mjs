// The rows that count sessions: how many can be in use, and how many notebooks can be kept.
import { Lesson } from './lesson.mjs';
import { memoryUse, verifyConfinement } from './machine.mjs';
import { openNotebook } from './notebook.mjs';
import { STUDENTS, TESTER, options, progress } from './options.mjs';
import { timed } from './timing.mjs';

/** @import { Account, Save, Server } from './main.mjs' */
/** @typedef {Awaited<ReturnType<typeof openNotebook>>} Notebook */

const PARALLEL_STUDENTS = 3;
const TIMED_WAKES = 11;
const MIN_DISK_SHARE = 0.9;
/** JupyterHub never refuses a start. Without swap, arrivals stop at this share of the memory, before anything is killed. */
const FULL_SHARE = 0.93;

/**
 * @param {Server} server
 * @param {Save} save
 * @param {(account: Account) => Promise<import('./lesson.mjs').Tab>} open
 */
export async function sessionsInUse(server, save, open) {
  const lesson = new Lesson();
  await fill(server, save, async (account) => {
    const tab = await open(account);
    await tab.interact();
    lesson.join(tab);
  });
  save({ ...(await lesson.measure(Number(options.seconds))), ...memoryUse() });
  await lesson.end();
  save({ failures: lesson.failures });
}

/**
 * @param {Server} server
 * @param {Save} save
 */
export async function notebooksKept(server, save) {
  save({ coldStartsMs: await timeColdStarts(await server.signIn(TESTER)) });
  const lesson = new Lesson();
  const [active, idle] = /** @type {Notebook[][]} */ ([[], []]);
  await fill(server, save, async (account) => {
    const notebook = await openNotebook(account);
    await notebook.createData();
    const isActive = (active.length + idle.length) % 10 === 0;
    (isActive ? active : idle).push(notebook);
    if (isActive) lesson.join(notebook);
    else notebook.closeTab();
  });
  save({ ...(await lesson.measure(Number(options.seconds))), ...memoryUse() });

  const checks = { intact: 0, fromDisk: 0, wakesMs: /** @type {number[]} */ ([]) };
  for (const notebook of idle.splice(0, TIMED_WAKES)) await check(notebook, true);
  save(checks);
  await lesson.end();
  await inParallel([...idle, ...active], (notebook) => check(notebook, false));
  save({ ...checks, failures: lesson.failures });

  /**
   * @param {Notebook} notebook
   * @param {boolean} isTimed
   */
  async function check(notebook, isTimed) {
    try {
      const waitMs = await timed(notebook.interact);
      const diskShare = await notebook.checkData();
      const isFromDisk = diskShare >= MIN_DISK_SHARE;
      if (isTimed) progress(`a notebook answered after ${waitMs} ms, and read ${Math.round(100 * diskShare)}% of its data from the disk`);
      if (isFromDisk) checks.fromDisk++;
      if (isFromDisk && isTimed) checks.wakesMs.push(waitMs);
      if (++checks.intact % 20 === 0) save(checks);
    } catch (error) {
      progress(String(error));
    }
    notebook.closeTab();
  }
}

/**
 * Times starts on the empty server, up to the first result. The first start fills the page cache and does not count.
 * @param {Account} account
 */
async function timeColdStarts(account) {
  const times = [];
  for (let round = 0; round <= Number(options.rounds); round++) {
    times.push(await timed(async () => {
      const notebook = await openNotebook(account);
      await notebook.interact();
      notebook.closeTab();
    }));
    await account.stopSession();
  }
  return times.slice(1);
}

/**
 * Lets students arrive until the limit is reached, the memory is full, or a start fails.
 * @param {Server} server
 * @param {Save} save
 * @param {(account: Account) => Promise<void>} arrive
 */
async function fill(server, save, arrive) {
  let sessions = 0;
  let stoppedBy = '';
  const arrivalMs = await timed(() => inParallel(STUDENTS, async (user) => {
    if (!Number(options.swap) && memoryUse().memoryMib > FULL_SHARE * Number(options.memory)) stoppedBy ||= 'the memory is full';
    if (stoppedBy) return;
    try {
      await arrive(await server.signIn(user));
      if (++sessions % 10 === 0) save({ sessions, ...memoryUse() });
    } catch (error) {
      stoppedBy ||= String(error);
    }
  }));
  if (!sessions) throw new Error(`no session started: ${stoppedBy}`);
  save({ sessions, stoppedBy, arrivalMs, confinedProcesses: verifyConfinement(sessions) });
}

/**
 * @template T
 * @param {T[]} items
 * @param {(item: T) => Promise<void>} action
 */
function inParallel(items, action) {
  const remaining = items.values();
  return Promise.all(Array.from({ length: PARALLEL_STUDENTS }, async () => {
    for (const item of remaining) await action(item);
  }));
}
