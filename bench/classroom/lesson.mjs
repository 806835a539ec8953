// Students who use their sessions: each sends a cell or an input every 30 seconds, while the page polls.
import { setMaxListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { progress } from './options.mjs';
import { TIMEOUT_MS, quantile, timed } from './timing.mjs';

/** @typedef {{interact: () => Promise<unknown>, poll: () => Promise<unknown>}} Tab */

const INPUT_INTERVAL_MS = 30_000;
const POLL_INTERVAL_MS = 10_000;

export class Lesson {
  /** @type {Promise<number>[]} */
  #waits = [];
  /** @type {Promise<void>[]} */
  #loops = [];
  #ending = new AbortController();
  failures = 0;

  /** @param {Tab} tab */
  join(tab) {
    const interact = () => {
      const wait = this.#attempt(tab.interact);
      this.#waits.push(wait);
      return wait;
    };
    this.#loops.push(this.#repeat(INPUT_INTERVAL_MS, interact), this.#repeat(POLL_INTERVAL_MS, () => this.#attempt(tab.poll)));
  }

  /**
   * Times the inputs of the next seconds, however late their answers come. Earlier inputs are reported separately.
   * @param {number} seconds
   */
  async measure(seconds) {
    const earlier = this.#waits.splice(0);
    await sleep(1000 * seconds);
    const waits = await Promise.all(this.#waits.splice(0));
    return { answers: waits.length, p95Ms: quantile(waits, 0.95), arrivalP95Ms: quantile(await Promise.all(earlier), 0.95) };
  }

  async end() {
    this.#ending.abort();
    await Promise.all(this.#loops);
  }

  /** @param {() => Promise<unknown>} action */
  #attempt(action) {
    return timed(action).catch((error) => {
      progress(error.message);
      this.failures++;
      return TIMEOUT_MS;
    });
  }

  /**
   * @param {number} intervalMs
   * @param {() => Promise<number>} action returns its duration
   */
  async #repeat(intervalMs, action) {
    const { signal } = this.#ending;
    setMaxListeners(0, signal);
    let pauseMs = Math.random() * intervalMs;
    while (await sleep(pauseMs, true, { signal }).catch(() => false)) pauseMs = Math.max(0, intervalMs - (await action()));
  }
}
