// The rows about page loads: bytes and time from the click on a notebook's link to the result of its first cell.
import { mkdtempSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { openChromium } from '../replay/chromium.mjs';
import { PORT, TESTER, options } from './options.mjs';
import { startRelay } from './relay.mjs';
import { timed, waitFor } from './timing.mjs';

/** @import { Save, Server } from './main.mjs' */

const ORIGIN = `http://localhost:${PORT}`;
/** How long a page gets to finish its downloads, before the click and after the result. */
const SETTLE_MS = 1000;
const NOTEBOOK = {
  nbformat: 4,
  nbformat_minor: 5,
  metadata: { kernelspec: { name: 'python3', display_name: 'Python 3' } },
  cells: [{ id: 'first', cell_type: 'code', source: '6 * 7', metadata: {}, outputs: [], execution_count: null }],
};
const CONTROL_ENTER = { key: 'Enter', code: 'Enter', windowsVirtualKeyCode: 13, modifiers: 2 };

/**
 * @param {Server} server
 * @param {Save} save
 */
export async function pageLoads(server, save) {
  const account = await server.signIn(TESTER);
  await (await account.startSession('lab')).call('PUT', 'api/contents/class.ipynb', { type: 'notebook', content: NOTEBOOK });
  await account.stopSession();
  const relay = await startRelay(PORT);
  /** @type {Record<string, {ms: number, bytes: number, settledBytes: number}[]>} */
  const visits = { first: [], later: [], early: [] };
  for (let round = 0; round < Number(options.rounds); round++) {
    const browser = await openBrowser(server, relay.port);
    for (const [kind, results] of Object.entries(visits)) {
      if (kind === 'early') await account.startSession('lab');
      await browser.goHome();
      const bytesBefore = relay.downloadedBytes();
      const ms = await timed(() => browser.runFirstCell(server.linkTo(TESTER, 'lab/tree/class.ipynb', kind === 'early')));
      const bytes = relay.downloadedBytes() - bytesBefore;
      await sleep(SETTLE_MS);
      results.push({ ms, bytes, settledBytes: relay.downloadedBytes() - bytesBefore });
      save({ [kind]: results });
      await browser.leave();
      await account.stopSession();
    }
    await browser.close();
  }
}

/**
 * Starts a browser with an empty cache, and signs in.
 * @param {Server} server
 * @param {number} relayPort
 */
async function openBrowser(server, relayPort) {
  const rules = `MAP *localhost 127.0.0.1:${relayPort}, MAP * ~NOTFOUND`;
  const { tab, close } = await openChromium(mkdtempSync(`${options.work}/chromium`), rules, (event) => {
    if (event === 'Page.javascriptDialogOpening') tab('Page.handleJavaScriptDialog', { accept: true });
  });
  /** @param {string} expression has no value while the tab navigates */
  const evaluate = (expression) => tab('Runtime.evaluate', { expression }).then(({ result }) => result.value, () => undefined);
  /** @param {string} condition */
  const until = (condition) => waitFor(condition, () => evaluate(`Boolean(${condition})`), 50).catch(async (error) => {
    throw new Error(`${error.message}; the page shows: ${await evaluate('location + " " + document.body.innerText')}`);
  });
  const untilHome = () => until(`location.pathname === '${server.homePath}' && document.readyState === 'complete'`);

  await tab('Page.enable');
  await tab('Emulation.setFocusEmulationEnabled', { enabled: true });
  await tab('Page.navigate', { url: ORIGIN + server.signInPath });
  await until(`document.readyState === 'complete' && document.querySelector('[type=password]')`);
  await evaluate(`{
    const { form } = document.querySelector('[type=password]');
    (form.user ?? form.username).value = '${TESTER}';
    form.password.value = '${options.password}';
    form.requestSubmit();
  }`);
  await untilHome();

  return {
    close,
    leave: () => tab('Page.navigate', { url: 'about:blank' }),
    async goHome() {
      await tab('Page.navigate', { url: ORIGIN + server.homePath });
      await untilHome();
      await sleep(SETTLE_MS);
    },
    /** @param {string} link */
    async runFirstCell(link) {
      await evaluate(`location.assign('${link}')`);
      // The status bar shows the kernel's state only for a notebook that has the focus.
      await until(`(document.querySelector('.jp-Cell .cm-content').focus(),
        document.querySelector('#jp-main-statusbar').textContent.includes('| Idle'))`);
      if (await evaluate(`Boolean(document.querySelector('.jp-OutputArea-output'))`)) throw new Error('the notebook has a saved result');
      await evaluate(`document.querySelector('.jp-Cell .cm-content').focus()`);
      for (const type of ['rawKeyDown', 'keyUp']) await tab('Input.dispatchKeyEvent', { type, ...CONTROL_ENTER });
      await until(`document.querySelector('.jp-OutputArea-output')?.textContent.trim() === '42'`);
    },
  };
}
