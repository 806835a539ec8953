// What recorder and replayer know of the frames between a Shiny page and R: docs/adr/0010-shiny-pages-reconnect.md.
import { createHash } from 'node:crypto';

export const digest = (bytes) => createHash('sha1').update(bytes).digest('hex');

/** Shiny's message in a frame of the link, with its number; nothing for the link's own frames. */
export function linkMessage(frame) {
  const head = /^m(\d+) /.exec(frame);
  return head ? { number: Number(head[1]), text: frame.slice(head[0].length) } : undefined;
}

/** The digest of the outputs and errors that a message of R's brings; nothing when it brings none. */
export function outputsIn(text) {
  const { values, errors } = JSON.parse(text);
  return Object.keys({ ...values, ...errors }).length ? digest(JSON.stringify([values, errors])) : undefined;
}
