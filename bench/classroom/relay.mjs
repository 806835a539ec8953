// A TCP relay with 10 Mbit/s in each direction, shared by all connections, and a round trip of 50 ms.
// Unlike Chromium's own throttling, it also delays new connections and WebSockets. It does not imitate slow start.
import { once } from 'node:events';
import net from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

const BYTES_PER_MS = 1250;
const ROUND_TRIP_MS = 50;
const SLICE_BYTES = 8192;
/** A connection queues only this far ahead, so that a large download does not block the others. */
const MAX_QUEUE_MS = 10;

/** @param {number} time */
const sleepUntil = async (time) => time > performance.now() && sleep(time - performance.now());

/** @param {number} serverPort */
export async function startRelay(serverPort) {
  const [up, down] = [{ freeAt: 0, bytes: 0 }, { freeAt: 0, bytes: 0 }];
  const relay = net.createServer({ noDelay: true, allowHalfOpen: true }, async (browser) => {
    browser.on('error', () => {}); // `forward` handles the errors of both sockets.
    await sleep(ROUND_TRIP_MS); // the TCP handshake
    const server = net.connect({ host: '127.0.0.1', port: serverPort, noDelay: true, allowHalfOpen: true }).on('error', () => {});
    await Promise.all([forward(browser, server, up), forward(server, browser, down)]);
  });
  await once(relay.listen(0, '127.0.0.1'), 'listening');
  return { port: /** @type {net.AddressInfo} */ (relay.address()).port, downloadedBytes: () => down.bytes };
}

/**
 * @param {net.Socket} from
 * @param {net.Socket} to
 * @param {{freeAt: number, bytes: number}} line
 */
async function forward(from, to, line) {
  /** @type {Promise<unknown>} */
  let delivered = Promise.resolve();
  try {
    for await (const chunk of from)
      for (let offset = 0; offset < chunk.length && to.writable; offset += SLICE_BYTES) {
        const slice = chunk.subarray(offset, offset + SLICE_BYTES);
        const sentAt = Math.max(line.freeAt, performance.now()) + slice.length / BYTES_PER_MS;
        line.freeAt = sentAt;
        line.bytes += slice.length;
        delivered = delivered.then(() => sleepUntil(sentAt + ROUND_TRIP_MS / 2)).then(() => to.write(slice));
        await sleepUntil(sentAt - MAX_QUEUE_MS);
      }
  } catch {
    // A reset ends the connection like a close.
  }
  await delivered;
  to.end();
}
