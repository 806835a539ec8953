// A new installation of Carrel, with the settings file of the package and the Jupyter app of `carrel setup`.
import { appendFileSync, cpSync, readFileSync, writeFileSync } from 'node:fs';
import { Client } from './client.mjs';
import { startServer } from './machine.mjs';
import { PORT, STUDENTS, TESTER, options } from './options.mjs';
import { waitFor } from './timing.mjs';

const { work, environment, password } = options;
const INSTALLED = readFileSync(new URL('../../examples/carrel.yaml', import.meta.url), 'utf8');
const SETTINGS = `${INSTALLED.replace(/^listen:.*/m, '')}
listen: 127.0.0.1:${PORT}
# Browsers share a cache between the hosts of one domain, but not between names directly below localhost.
sessions: {domain: "*.sessions.localhost"}
state-directory: ${work}/state
run-directory: ${work}/run
apps-directory: ${work}/apps
apps:
  faithful: {kind: shiny, path: ${work}/faithful}
`;

/** @type {import('./main.mjs').Server} */
export const carrel = {
  signInPath: '/sign-in',
  homePath: '/',
  linkTo: (_user, path) => `/app/lab?carrel-to=${path}`,

  async start() {
    cpSync(new URL('../lib/faithful.R', import.meta.url), `${work}/faithful/app.R`);
    cpSync(new URL('../../src/main/resources/feature/setup/jupyter/carrel.yaml', import.meta.url), `${work}/apps/lab/carrel.yaml`);
    appendFileSync(`${work}/apps/lab/carrel.yaml`, `command: [${environment}/bin/jupyter-lab]\n`);
    writeFileSync(`${work}/users`, [TESTER, ...STUDENTS].map((user) => `${user}:${options.hash}:\n`).join(''));
    writeFileSync(`${work}/carrel.yaml`, SETTINGS);
    startServer([options.program, 'up', '--config', `${work}/carrel.yaml`], work);
    await waitFor('Carrel', () => new Client('/', '').call('GET', 'health/ready').catch(() => false));
  },

  async signIn(user) {
    const { token } = await new Client('/api/v1/', `Basic ${btoa(`${user}:${password}`)}`).call('POST', 'tokens', { expiresIn: 86_400 });
    const api = new Client('/api/v1/', `Bearer ${token}`);
    return {
      startSession: async (app) => new Client(`/s/${await startSession(api, app)}/`, `Bearer ${token}`),
      async stopSession() {
        for (const { id } of await runningSessions(api)) await api.call('DELETE', `sessions/${id}`);
        await waitFor('the end of a session', async () => !(await runningSessions(api)).length);
      },
    };
  },
};

/** @param {{state: string}} session */
const isRunning = ({ state }) => !['ended', 'stopped', 'failed'].includes(state);

/** @param {Client} api */
const runningSessions = async (api) => (await api.call('GET', 'sessions')).items.filter(isRunning);

/**
 * @param {Client} api
 * @param {string} app
 */
async function startSession(api, app) {
  let id = '';
  await waitFor('room on the server', async () => {
    id = await api.call('POST', 'sessions', { app }).then(
      (session) => session.id,
      (error) => (error.status === 503 ? '' : Promise.reject(error)),
    );
    return id;
  }, 1000);
  await waitFor('a session', async () => {
    const session = await api.call('GET', `sessions/${id}`);
    if (!isRunning(session)) throw new Error(`a session failed to start: ${JSON.stringify(session)}`);
    return session.state === 'ready';
  });
  return id;
}
