// The small parts that several sections share.
import { make } from './dom.js';
import { bytes, microseconds, number } from './format.js';

const circle = 'M8 1a7 7 0 1 0 0 14A7 7 0 0 0 8 1z';

/** Each state has its own outline and sign, so that colour is never the only difference. */
export const shapes = {
  healthy: [circle, 'M5 8.2l2.1 2.1L11 6'],
  degraded: ['M6.9 1.7L.6 12.8a1.2 1.2 0 0 0 1 1.8h12.8a1.2 1.2 0 0 0 1-1.8L9.1 1.7a1.27 1.27 0 0 0-2.2 0z', 'M8 5.8v3.4M8 11.9v.1'],
  down: ['M3.5 1.5h9a2 2 0 0 1 2 2v9a2 2 0 0 1-2 2h-9a2 2 0 0 1-2-2v-9a2 2 0 0 1 2-2z', 'M5.6 5.6l4.8 4.8m0-4.8l-4.8 4.8'],
  warning: [circle, 'M8 7.6v3.6M8 4.8v.1'],
  unknown: [circle, 'M6.2 6.2C6.3 4 9.9 4 9.9 6.2 9.9 7.6 8 7.5 8 9M8 11.5v.1'],
};

export const healthOfState = { ok: 'healthy', syncing: 'degraded', 'disk error': 'degraded', down: 'down' };

/** The state of a machine or a data node, as its row shows it. */
export const stateOf = one => (one.disk_error ? 'disk error' : one.state);

/** The numbers that the cluster and each shard have, by their fields in the status document. */
export const measures = {
  keys: { name: 'Keys', format: number },
  memory_bytes: { name: 'Memory', format: bytes, limit: 'max_memory_bytes' },
  requests_per_second: { name: 'Requests/s', format: number },
  latency_us: { name: 'Latency', format: microseconds },
};

export function mark(health) {
  const known = health in shapes ? health : 'unknown';
  const [outline, sign] = shapes[known];
  return make('svg', { class: `mark ${known}`, viewBox: '0 0 16 16', role: 'img', 'aria-label': known },
    make('path', { d: outline }), make('path', { class: 'sign', d: sign }));
}

export const quiet = (...children) => make('span', { class: 'quiet' }, children);

export const card = (id, title, aside, ...children) =>
  make('section', { id, class: 'card', 'aria-label': title }, make('header', {}, make('h2', {}, title), aside), children);

/** A row of [name, value] pairs. */
export const figures = pairs =>
  make('dl', { class: 'figures' }, pairs.map(([name, value]) => make('div', {}, make('dt', {}, name), make('dd', {}, value))));

export const memory = usage => [bytes(usage.memory_bytes), usage.max_memory_bytes > 0 && make('small', {}, ` of ${bytes(usage.max_memory_bytes)}`)];

/** Hosts of a cluster share a long domain, so it is dimmed and may be cut off. Copying still gives the whole address. */
export function address(text) {
  const [, host, domain, port] = /^([a-z][^.:]*)(\.[^:]{20,})(.*)$/i.exec(text) ?? [];
  return make('span', { class: 'address', title: text }, host ? [host, make('span', { class: 'domain' }, domain), port] : text);
}

/** Each row is { key, cells }. The first cell heads its row, and a phone shows the others below it. */
export const table = (columns, rows) => make('table', {},
  make('thead', {}, make('tr', {}, columns.map(name => make('th', { scope: 'col' }, name)))),
  make('tbody', {}, rows.map(({ key, cells: [head, ...others] }) => make('tr', { 'data-key': key },
    make('th', { scope: 'row' }, make('span', { class: 'marked' }, head)),
    others.map((cell, index) => make('td', { 'data-column': columns[index + 1] }, cell))))));

/** A list that shows `limit` items until the user asks for the rest. */
export function foldedList(name, items, limit, view) {
  const isOpen = view.unfolded.has(name);
  return [
    make('ol', { class: 'rows' }, isOpen ? items : items.slice(0, limit)),
    items.length > limit && make('button', { class: 'fold', 'data-fold': name, 'aria-expanded': `${isOpen}` },
      isOpen ? 'Show fewer' : `Show all ${items.length} ${name}`),
  ];
}
