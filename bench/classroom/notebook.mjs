// A notebook in JupyterLab, used through Jupyter's REST API and the kernel's WebSocket.
import { randomInt, randomUUID } from 'node:crypto';

const DATA_BYTES = 40_000_000;
const PAGE = ['lab', 'lab/api/settings', 'api/kernelspecs', 'api/contents'];
const POLLS = ['api/kernels', 'api/sessions', 'api/terminals', 'api/contents'];
// Linux counts reads from swap as block input, in units of 512 bytes. A page in the swap cache does not count.
const BYTES_READ = 'resource.getrusage(resource.RUSAGE_SELF).ru_inblock * 512';
const DIGEST = 'hashlib.sha256(data).hexdigest()';

/** @param {import('./main.mjs').Account} account */
export async function openNotebook(account) {
  const client = await account.startSession('lab');
  for (const path of PAGE) await client.call('GET', path);
  const { kernel } = await client.call('POST', 'api/sessions', { path: 'class.ipynb', type: 'notebook', kernel: { name: 'python3' } });
  /** @type {Awaited<ReturnType<typeof client.connect>> | undefined} */
  let socket;
  let digest = '';

  /** @param {string} code */
  async function run(code) {
    socket ??= await client.connect(`api/kernels/${kernel.id}/channels?session_id=${randomUUID()}`);
    const header = { msg_id: randomUUID(), msg_type: 'execute_request', session: kernel.id, username: '', version: '5.3' };
    const request = { channel: 'shell', header, parent_header: {}, metadata: {}, content: { code, silent: false } };
    let output = '';
    await socket.ask(JSON.stringify(request), (received) => {
      const { parent_header: parent, content } = JSON.parse(received);
      if (parent.msg_id !== header.msg_id) return false;
      output += content.text ?? (content.traceback ? content.evalue : '');
      return content.execution_state === 'idle';
    });
    return output.trim();
  }

  return {
    poll: () => Promise.all(POLLS.map((path) => client.call('GET', path))),

    async interact() {
      const count = randomInt(100_000, 200_000);
      const output = await run(`print(sum(range(${count})))`);
      if (Number(output) !== (count * (count - 1)) / 2) throw new Error(`a cell returned a wrong result: ${output}`);
    },

    async createData() {
      digest = await run(`import hashlib, os, resource; data = os.urandom(${DATA_BYTES}); print(${DIGEST})`);
      if (digest.length !== 64) throw new Error('could not create the data of a notebook');
    },

    /** Fails if the data has changed. Returns the share of it that was read from the disk. */
    async checkData() {
      const output = await run(`print(${BYTES_READ}, ${DIGEST}, ${BYTES_READ})`);
      const [readBefore, found, readAfter] = output.split(' ');
      if (found !== digest) throw new Error(`a notebook lost its data: ${output}`);
      return Math.min(1, (Number(readAfter) - Number(readBefore)) / DATA_BYTES);
    },

    closeTab() {
      socket?.close();
      socket = undefined;
    },
  };
}
