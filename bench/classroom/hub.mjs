// JupyterHub with configurable-http-proxy and SQLite. As by default, it has no memory limits and stops no idle servers.
// All of it runs as `nobody`, so the benchmark creates no accounts.
import { randomUUID } from 'node:crypto';
import { chownSync, mkdirSync, writeFileSync } from 'node:fs';
import { Client } from './client.mjs';
import { startServer } from './machine.mjs';
import { PORT, options } from './options.mjs';
import { TIMEOUT_MS, waitFor } from './timing.mjs';

const NOBODY = 65534;
const directory = `${options.work}/hub`;
const adminToken = randomUUID();
const api = new Client('/hub/api/', `token ${adminToken}`);
const SETTINGS = `
c.JupyterHub.bind_url = "http://127.0.0.1:${PORT}"
c.JupyterHub.authenticator_class = "dummy"
c.DummyAuthenticator.password = "${options.password}"
c.JupyterHub.spawner_class = "simple"
c.SimpleLocalProcessSpawner.home_dir_template = "${directory}/{username}"
c.Spawner.http_timeout = ${TIMEOUT_MS / 1000}
# Another program can take a random port before the server listens on it, which would end the arrivals early.
c.Spawner.pre_spawn_hook = lambda spawner: setattr(spawner, "port", 10000 + spawner.user.id)
c.JupyterHub.services = [{"name": "bench", "api_token": "${adminToken}"}]
c.JupyterHub.load_roles = [{"name": "bench", "services": ["bench"], "scopes": ["admin:users", "admin:servers", "tokens"]}]
`;

/** @type {import('./main.mjs').Server} */
export const hub = {
  signInPath: '/hub/login?next=/hub/home',
  homePath: '/hub/home',
  linkTo: (user, path, isRunning) => `${isRunning ? '' : '/hub/spawn?next='}/user/${user}/${path}`,

  async start() {
    mkdirSync(directory);
    chownSync(directory, NOBODY, NOBODY);
    writeFileSync(`${directory}/jupyterhub_config.py`, SETTINGS);
    const asNobody = ['setpriv', `--reuid=${NOBODY}`, `--regid=${NOBODY}`, '--clear-groups'];
    const variables = [`PATH=${options.environment}/bin:/usr/bin:/bin`, `HOME=${directory}`, 'LANG=C.UTF-8'];
    // The proxy needs a few descriptors for each user.
    startServer(['prlimit', '--nofile=16384', ...asNobody, 'env', '-i', ...variables, 'jupyterhub'], directory);
    await waitFor('JupyterHub', () => api.call('GET', 'users').catch(() => false));
  },

  async signIn(user) {
    await api.call('POST', `users/${user}`);
    const { token } = await api.call('POST', `users/${user}/tokens`, {});
    const server = async () => (await api.call('GET', `users/${user}`)).servers[''];
    return {
      async startSession() {
        await api.call('POST', `users/${user}/server`);
        await waitFor('a session', async () => (await server())?.ready);
        return new Client(`/user/${user}/`, `token ${token}`);
      },
      async stopSession() {
        await api.call('DELETE', `users/${user}/server`);
        await waitFor('the end of a session', async () => !(await server()));
      },
    };
  },
};
