// The slow log and the clients.
import { label } from './bytes.js';
import { make } from './dom.js';
import { bytes, count, duration, microseconds } from './format.js';
import { ask, button, errorLine, fill, grid, input } from './forms.js';
import { quiet } from './widgets.js';

const rowsMax = 200;

/** A table that is read each time its view is shown. `read` returns its rows as { text, cells }, and the filter searches the text. */
function listView(title, noun, columns, read, ...controls) {
  const filter = input('Filter', { type: 'search', oninput: draw });
  const summary = make('span', { class: 'quiet', role: 'status' });
  const result = make('div', { class: 'scroller', tabindex: 0, 'aria-label': title });
  const [error, attempt] = errorLine();
  let rows = [];

  function draw() {
    const found = rows.filter(row => row.text.toLowerCase().includes(filter.value.toLowerCase()));
    summary.textContent = (found.length > rowsMax ? `The first ${rowsMax} of ` : '') + count(found.length, noun);
    fill(result, found.length > 0 && grid(columns, found.slice(0, rowsMax).map(row => row.cells())));
  }

  const reload = () => attempt(async () => {
    rows = await read();
    draw();
  });

  return {
    element: make('section', { class: 'card pane tall', 'aria-label': title },
      make('header', {}, make('h2', {}, title), summary), make('div', { class: 'toolbar' }, filter, button('Reload', reload), controls), error, result),
    focus: filter,
    reload,
  };
}

export function slowLogView(database) {
  const word = one => (one.includes(' ') && !label(one).startsWith('"') ? `"${label(one)}"` : label(one));
  const read = async () => (await database.call('SLOWLOG', 'GET', rowsMax)).map(([, time, micros, words, address, name]) => {
    const [command, client] = [words.map(word).join(' '), [address, name].filter(Boolean).map(one => label(one, 28)).join(' ')];
    return {
      text: `${command} ${client}`,
      cells: () => [new Date(1000 * time).toLocaleString('en-GB'), microseconds(micros), make('code', {}, command), quiet(client)],
    };
  });
  const clear = () => ask({ title: 'Clear the slow log?', verb: 'Clear', isDangerous: true, action: () => database.call('SLOWLOG', 'RESET') });
  const view = listView('Slow log', 'slow command', ['Time', 'Duration>', 'Command', 'Client'], read,
    button('Clear', async () => await clear() && view.reload(), { class: 'action danger' }));
  return view;
}

export function clientsView(database) {
  async function disconnect({ id, addr }) {
    const action = () => database.call('CLIENT', 'KILL', 'ID', id);
    if (!await ask({ title: `Disconnect ${addr}?`, verb: 'Disconnect', isDangerous: true, action })) return;
    await view.reload();
    view.focus.focus();
  }

  // The other types are the links of replication, which are not an application's.
  const list = type => database.call('CLIENT', 'LIST', 'TYPE', type);
  const read = async () => `${await list('normal')}\n${await list('pubsub')}`.split('\n').filter(Boolean).map(line => {
    const client = Object.fromEntries(line.split(' ').map(part => part.split(/=(.*)/, 2)).map(([name, value]) => [name, value && label(value)]));
    return {
      text: Object.values(client).join(' '),
      cells: () => [
        client.addr, [client.name, ' ', quiet(client['lib-name'])], client.user, client.db, make('code', {}, client.cmd === 'NULL' ? '' : client.cmd),
        client.flags, duration(Number(client.age)), duration(Number(client.idle)), bytes(Number(client['tot-mem'])),
        button('Disconnect', () => disconnect(client), { class: 'link', 'aria-label': `Disconnect ${client.addr}` }),
      ],
    };
  });
  const view = listView('Clients', 'client', ['Address', 'Name', 'User', 'DB', 'Last command', 'Flags', 'Age>', 'Idle>', 'Memory>', '>'], read);
  return view;
}
