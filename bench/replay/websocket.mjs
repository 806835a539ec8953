// As much of a client of RFC 6455 as a replay needs: text messages below 64 KiB out, of any size in, none in fragments.
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import http from 'node:http';

const [TEXT, CLOSE, PING, PONG] = [0x1, 0x8, 0x9, 0xa];

function frameOf(opcode, payload) {
  const { length } = payload;
  if (length > 0xffff) throw new Error(`a message of ${length} bytes is too long to replay`);
  const mask = randomBytes(4);
  const head = length < 126 ? [0x80 | length] : [0x80 | 126, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.from([0x80 | opcode, ...head]), mask, payload.map((byte, at) => byte ^ mask[at & 3])]);
}

/** The first frame of these bytes, if it is whole. */
function frameIn(bytes) {
  const short = bytes[1] & 0x7f;
  const begin = { 126: 4, 127: 10 }[short] ?? 2;
  if (bytes.length < begin) return undefined;
  const end = begin + (begin === 2 ? short : begin === 4 ? bytes.readUInt16BE(2) : Number(bytes.readBigUInt64BE(2)));
  return bytes.length < end ? undefined : { opcode: bytes[0] & 0x0f, payload: bytes.subarray(begin, end), end };
}

export async function openWebSocket(url, headers) {
  const upgrade = { Connection: 'Upgrade', Upgrade: 'websocket', 'Sec-WebSocket-Version': 13, Origin: url.origin };
  const key = { 'Sec-WebSocket-Key': randomBytes(16).toString('base64') };
  const request = http.get(url, { agent: false, headers: { ...headers, ...upgrade, ...key } });
  request.on('response', ({ statusCode }) => request.destroy(new Error(`${url} answered ${statusCode}, not 101`)));
  const [, socket, first] = await once(request, 'upgrade');
  socket.setNoDelay(true);
  const pieces = socket[Symbol.asyncIterator]();
  let held = first;

  async function nextFrame() {
    let frame;
    while (!(frame = frameIn(held))) {
      const { value, done } = await pieces.next();
      if (done) throw new Error(`the WebSocket at ${url} was lost`);
      held = Buffer.concat([held, value]);
    }
    held = held.subarray(frame.end);
    return frame;
  }

  return {
    send: (text) => socket.write(frameOf(TEXT, Buffer.from(text))),
    async receive() {
      for (;;) {
        const { opcode, payload } = await nextFrame();
        if (opcode === TEXT) return payload.toString();
        if (opcode !== PING) throw new Error(`the WebSocket at ${url} sent a frame of kind ${opcode}`);
        socket.write(frameOf(PONG, payload));
      }
    },
    destroy: () => socket.destroy(),
    async close() {
      socket.write(frameOf(CLOSE, Buffer.from([0x03, 0xe8])));
      while (!(await pieces.next()).done);
      socket.destroy();
    },
  };
}
