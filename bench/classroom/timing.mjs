// Waiting and timing. All durations are in milliseconds.
import { setTimeout as sleep } from 'node:timers/promises';

export const TIMEOUT_MS = 120_000;

/**
 * @template T
 * @param {string} what
 * @param {Promise<T>} work
 * @returns {Promise<T>}
 */
export function withTimeout(what, work) {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error(`timed out waiting for ${what}`)), TIMEOUT_MS);
    work.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

/**
 * @param {string} what
 * @param {() => Promise<unknown>} isDone
 */
export async function waitFor(what, isDone, intervalMs = 100) {
  const deadline = performance.now() + TIMEOUT_MS;
  while (!(await withTimeout(what, isDone()))) {
    if (performance.now() > deadline) throw new Error(`timed out waiting for ${what}`);
    await sleep(intervalMs);
  }
}

/** @param {() => Promise<unknown>} work */
export async function timed(work) {
  const start = performance.now();
  await work();
  return Math.round(performance.now() - start);
}

/**
 * @param {number[]} figures
 * @param {number} share
 */
export const quantile = (figures, share) => [...figures].sort((a, b) => a - b)[Math.ceil(share * figures.length) - 1];
