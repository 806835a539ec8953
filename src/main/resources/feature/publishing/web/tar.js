// Packs files into a tar.gz. Source: POSIX.1-2017, pax, "ustar Interchange Format" and "pax Extended Header".

const BLOCK = 512;
const MAX_NAME = 100; // bytes in a header
const utf8 = new TextEncoder();

/**
 * @param {Map<string, Blob>} files by their paths
 * @param {(part: number) => void} progress from 0 to 1
 * @param {AbortSignal} signal
 * @return {Promise<Blob>}
 */
export function pack(files, progress, signal) {
  const tar = new Blob([...[...files].flatMap(([path, file]) => entry(path, file)), new Uint8Array(2 * BLOCK)]);
  let read = 0;
  const counted = new TransformStream({
    transform(chunk, onward) {
      progress((read += chunk.length) / tar.size);
      onward.enqueue(chunk);
    },
  });
  return new Response(tar.stream().pipeThrough(counted, { signal }).pipeThrough(new CompressionStream("gzip"))).blob();
}

/**
 * @param {string} path
 * @param {Blob} file
 */
function entry(path, file) {
  const modified = file instanceof File ? file.lastModified : Date.now();
  const plain = member(path, file, "0", modified);
  return utf8.encode(path).length <= MAX_NAME ? plain : [...member("pax", new Blob([record(` path=${path}\n`)]), "x", modified), ...plain];
}

/** @param {string} rest of a record, which begins with its own length */
function record(rest) {
  const bytes = utf8.encode(rest).length;
  return bytes + String(bytes + String(bytes).length).length + rest;
}

/**
 * @param {string} name
 * @param {Blob} content
 * @param {string} type
 * @param {number} modified in ms since 1970
 * @return {BlobPart[]}
 */
function member(name, content, type, modified) {
  const header = new Uint8Array(BLOCK);
  const text = (/** @type {number} */ at, /** @type {number} */ size, /** @type {string} */ value) => utf8.encodeInto(value, header.subarray(at, at + size));
  const octal = (/** @type {number} */ at, /** @type {number} */ size, /** @type {number} */ value) => text(at, size, value.toString(8).padStart(size - 1, "0"));
  text(0, MAX_NAME, name);
  octal(100, 8, 0o644);
  octal(108, 8, 0);
  octal(116, 8, 0);
  octal(124, 12, content.size);
  octal(136, 12, Math.max(0, Math.floor(modified / 1000)));
  text(148, 8, " ".repeat(8));
  text(156, 1, type);
  text(257, 8, "ustar\u000000");
  octal(148, 7, header.reduce((sum, byte) => sum + byte));
  header[154] = 0;
  return [header, content, new Uint8Array((BLOCK - (content.size % BLOCK)) % BLOCK)];
}
