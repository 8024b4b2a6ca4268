// The consumer groups of a stream, and for the chosen one its consumers and its oldest pending entries.
import { label } from './bytes.js';
import { make } from './dom.js';
import { duration, number } from './format.js';
import { button, fill, grid } from './forms.js';
import { pairs } from './resp.js';
import { quiet } from './widgets.js';

const rowsMax = 100;

const records = reply => reply.map(one => Object.fromEntries(pairs(one)));
const code = bytes => make('code', {}, label(bytes));

function section(title, total, columns, rows) {
  const note = total === 0 ? 'none' : total > rows.length && `${rows.length} of ${number(total)}`;
  return make('section', { 'aria-label': title }, make('header', {}, make('h3', {}, title), quiet(note)), rows.length > 0 && grid(columns, rows));
}

/** Shows the groups in the panel's body. It reads them anew whenever the user chooses one. */
export async function showGroups(context, chosenName) {
  const { database, key, body, attempt, signal } = context;
  const groups = records(await database.call('XINFO', 'GROUPS', key));
  const chosen = groups.find(({ name }) => name === chosenName) ?? groups[0];
  // A user who may not run one of these still sees the groups.
  const [consumers, pending] = await database.pipeline(
    chosen ? [['XINFO', 'CONSUMERS', key, chosen.name], ['XPENDING', key, chosen.name, '-', '+', rowsMax]] : []);
  signal.throwIfAborted();
  if (!chosen) return fill(body, make('p', { class: 'quiet empty' }, 'This stream has no consumer groups.'));

  const choose = name => attempt(async () => {
    await showGroups(context, name);
    body.querySelector('[aria-current]')?.focus();
  });
  const groupRow = group => [
    button(label(group.name), () => choose(group.name), { class: 'key', 'aria-current': group === chosen && 'true', title: label(group.name) }),
    number(group.consumers), number(group.pending),
    // The server cannot tell the lag while entries that the group has not read are deleted.
    group.lag === null ? quiet('unknown') : number(group.lag),
    group['last-delivered-id'],
  ];
  const orError = (reply, show) => (reply instanceof Error ? make('p', { class: 'error' }, reply.message) : show());
  const name = label(chosen.name, 60);
  return fill(body, make('div', { class: 'scroller', id: 'groups' },
    section('Groups', groups.length, ['Group', 'Consumers>', 'Pending>', 'Lag>', 'Last delivered>'], groups.slice(0, rowsMax).map(groupRow)),
    orError(consumers, () => section(`Consumers of ${name}`, consumers.length, ['Consumer', 'Pending>', 'Idle>'],
      records(consumers).sort((a, b) => b.pending - a.pending).slice(0, rowsMax)
        .map(one => [code(one.name), number(one.pending), duration(one.idle / 1000)]))),
    orError(pending, () => section(`Oldest pending entries of ${name}`, chosen.pending, ['ID', 'Consumer', 'Idle>', 'Deliveries>'],
      pending.map(([id, consumer, idleMs, deliveries]) => [id, code(consumer), duration(idleMs / 1000), number(deliveries)])))));
}
