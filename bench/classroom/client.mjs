// HTTP and WebSocket calls with one user's credentials.
import { EventEmitter, once } from 'node:events';
import http from 'node:http';
import { text } from 'node:stream/consumers';
import { openWebSocket } from '../replay/websocket.mjs';
import { PORT } from './options.mjs';
import { TIMEOUT_MS, withTimeout } from './timing.mjs';

export class Client {
  /**
   * @param {string} prefix the path to which all other paths are relative
   * @param {string} authorization
   */
  constructor(prefix, authorization) {
    this.base = new URL(prefix, `http://127.0.0.1:${PORT}`);
    this.headers = { Authorization: authorization };
  }

  /**
   * Returns the body of a successful response. Any other response is an error with the field `status`.
   * @param {string} method
   * @param {string} path
   * @param {object} [json]
   * @returns {Promise<any>}
   */
  async call(method, path, json) {
    const headers = { ...this.headers, ...(json && { 'Content-Type': 'application/json' }) };
    const request = http.request(new URL(path, this.base), { method, headers, signal: AbortSignal.timeout(TIMEOUT_MS) });
    const [response] = await once(request.end(JSON.stringify(json)), 'response');
    const [status, body] = [response.statusCode, await text(response)];
    if (status >= 300) throw Object.assign(new Error(`${method} ${path} returned ${status}: ${body.slice(0, 300)}`), { status });
    return body && response.headers['content-type']?.includes('json') ? JSON.parse(body) : body;
  }

  /**
   * Opens a WebSocket that is read all the time, so that it answers pings as a browser does.
   * @param {string} path
   */
  async connect(path) {
    const socket = await withTimeout('a WebSocket', openWebSocket(new URL(path, this.base), this.headers));
    const events = new EventEmitter();
    const reading = (async () => {
      for (;;) events.emit('message', await socket.receive());
    })();
    reading.catch(() => {}); // The next `ask` reports the error.
    return {
      send: socket.send,
      close: socket.destroy,
      /**
       * @param {string} message
       * @param {(received: string) => unknown} isLast sees each message until it returns a true value
       */
      async ask(message, isLast) {
        const answered = new Promise((resolve) => events.on('message', (received) => isLast(received) && resolve(received)));
        socket.send(message);
        await withTimeout('an answer', Promise.race([answered, reading])).finally(() => events.removeAllListeners());
      },
    };
  }
}
