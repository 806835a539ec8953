// A page of the Shiny app bench/lib/faithful.R. The frames are described in docs/adr/0010-shiny-pages-reconnect.md.
import { linkMessage } from '../replay/shiny.mjs';

const PLOT = {
  '.clientdata_output_plot_width': 1250,
  '.clientdata_output_plot_height': 400,
  '.clientdata_output_plot_hidden': false,
  '.clientdata_pixelratio': 1,
};

/**
 * @param {import('./main.mjs').Account} account
 * @returns {Promise<import('./lesson.mjs').Tab>}
 */
export async function openFaithful(account) {
  const client = await account.startSession('faithful');
  await client.call('GET', '');
  const socket = await client.connect('websocket/?carrel-link=1');
  await socket.ask('h 1 new', (frame) => frame.startsWith('h 1 new '));
  let sent = 0;
  let received = 0;
  return {
    poll: async () => socket.send(`p${received}`),
    interact() {
      const bins = 10 + (sent % 40);
      const input = sent ? { method: 'update', data: { bins } } : { method: 'init', data: { bins, ...PLOT } };
      return socket.ask(`m${++sent} ${JSON.stringify(input)}`, (frame) => {
        received = linkMessage(frame)?.number ?? received;
        return frame.includes('data:image/png');
      });
    },
  };
}
