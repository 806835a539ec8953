// Drives one tab of a headless Chromium.
import { spawn } from 'node:child_process';
import { once } from 'node:events';

/** Chromium's DevTools protocol on descriptors 3 and 4: JSON, each message ended by a zero. */
function devTools(chromium, hear) {
  const waiting = new Map();
  let held = '';
  let last = 0;
  chromium.stdio[4].setEncoding('utf8').on('data', (text) => {
    const messages = (held + text).split('\0');
    held = messages.pop();
    for (const message of messages.map((it) => JSON.parse(it))) {
      if (message.id) waiting.get(message.id)(message);
      else hear(message.method, message.params);
    }
  });
  return async (method, params, sessionId) => {
    chromium.stdio[3].write(`${JSON.stringify({ id: ++last, method, params, sessionId })}\0`);
    const { result, error } = await new Promise((resolve) => waiting.set(last, resolve));
    if (error) throw new Error(`${method}: ${error.message}`);
    return result;
  };
}

/**
 * @param {string} profile the directory for cookies and the cache
 * @param {string} hostRules maps host names to addresses, in the syntax of `--host-resolver-rules`
 * @param {(event: string, parameters: any) => void} onEvent
 * @returns {Promise<{tab: (method: string, parameters?: object) => Promise<any>, close: () => Promise<unknown>}>}
 */
export async function openChromium(profile, hostRules, onEvent = () => {}) {
  const chromium = spawn(
    'chromium',
    ['--headless', '--no-sandbox', '--remote-debugging-pipe', `--user-data-dir=${profile}`, '--window-size=1280,800',
      '--disable-background-networking', '--no-proxy-server', `--host-resolver-rules=${hostRules}`],
    { stdio: ['ignore', 'ignore', 'ignore', 'pipe', 'pipe'] },
  );
  const kill = () => chromium.kill();
  process.on('exit', kill);
  chromium.on('exit', () => process.off('exit', kill));
  const browser = devTools(chromium, onEvent);
  const { targetId } = await browser('Target.createTarget', { url: 'about:blank' });
  const { sessionId } = await browser('Target.attachToTarget', { targetId, flatten: true });
  return {
    tab: (method, parameters) => browser(method, parameters, sessionId),
    close: () => Promise.all([once(chromium, 'exit'), browser('Browser.close')]),
  };
}
