// The cgroup that bench/lib/machine.sh has created for the server and its sessions.
import { spawn } from 'node:child_process';
import { openSync, readFileSync, readdirSync, readlinkSync } from 'node:fs';
import { basename } from 'node:path';
import { options } from './options.mjs';

const ENTER_GROUPS = 'for group in $MACHINE_GROUPS; do echo $$ >"$group/machine/server/cgroup.procs"; done; exec "$@"';

/**
 * @param {string[]} command
 * @param {string} directory
 */
export function startServer(command, directory) {
  const log = openSync(`${options.out}/${options.server}-${options.row}.log`, 'w');
  spawn('sh', ['-ec', ENTER_GROUPS, 'sh', ...command], { cwd: directory, stdio: ['ignore', log, log] }).on('exit', (status, signal) => {
    throw new Error(`the server exited with ${signal ?? status}`);
  });
}

/** Returns the memory in use without the page cache, and the swap in use. */
export function memoryUse() {
  const read = (/** @type {string} */ file) => readFileSync(`${options.group}/memory.${file}`, 'utf8');
  const stat = Object.fromEntries(read('stat').split('\n').map((line) => line.split(' ')));
  const [memory, swap] = stat.total_cache
    ? [Number(read('usage_in_bytes')) - stat.total_cache, stat.total_swap]
    : [Number(read('current')) - stat.file, read('swap.current')];
  return { memoryMib: Math.round(memory / 2 ** 20), swapMib: Math.round(swap / 2 ** 20) };
}

/**
 * Fails unless every other process of this network namespace is under the memory limit. Returns their number.
 * @param {number} sessions
 */
export function verifyConfinement(sessions) {
  const confined = new RegExp(`^(\\d+:memory|0:):.*/${basename(options.work)}/machine/`, 'm');
  const others = readdirSync('/proc').filter((name) => Number(name) && Number(name) !== process.pid).flatMap(cgroupsIfOurs);
  const escaped = others.find((groups) => !confined.test(groups));
  if (escaped) throw new Error(`a process runs outside the memory limit, in the cgroups ${escaped}`);
  if (others.length <= sessions) throw new Error(`found only ${others.length} processes for ${sessions} sessions`);
  return others.length;
}

/** @param {string} pid */
function cgroupsIfOurs(pid) {
  try {
    const groups = readFileSync(`/proc/${pid}/cgroup`, 'utf8');
    return readlinkSync(`/proc/${pid}/ns/net`) === readlinkSync('/proc/self/ns/net') ? [groups] : [];
  } catch {
    return []; // The process has exited.
  }
}
