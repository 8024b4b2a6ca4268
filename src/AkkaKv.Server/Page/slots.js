// The bar of the hash slots, and the moves between shards.
import { make } from './dom.js';
import { count, some } from './format.js';
import { foldedList, quiet } from './widgets.js';

const slotCount = 16_384;

const sizeOf = ranges => ranges.reduce((sum, [first, last]) => sum + last - first + 1, 0);
const position = range => `left: ${100 * range[0] / slotCount}%; width: ${100 * sizeOf([range]) / slotCount}%`;

export const describeSlots = ranges =>
  `${count(sizeOf(ranges), 'slot')}: ${some(ranges.map(([first, last]) => (first === last ? first : `${first}–${last}`)), 4)}`;

export function slots({ shards, moves }, view) {
  const assigned = sizeOf(shards.flatMap(shard => shard.slots ?? []));
  const summary = assigned < slotCount ? `${count(slotCount - assigned, 'slot')} without a shard` : 'Hash slots';
  return assigned > 0 && make('div', { id: 'slots' },
    make('div', { class: 'bar', role: 'img', 'aria-label': summary },
      shards.map(shard => shard.slots?.map(range => segment(shard, range, view))),
      moves.map(move => move.slots.map(range => make('i', { class: 'moving', style: position(range) })))),
    make('p', { class: 'axis' }, quiet(0), quiet(summary), quiet(slotCount - 1)),
    foldedList('moves', moves.map(moveLine), 3, view));
}

const segment = ({ name, health }, range, view) => make('span', {
  class: `segment ${health} ${name === view.shard ? 'selected' : ''}`,
  style: position(range),
  title: `${name}, ${health}, ${describeSlots([range])}`,
  'data-shard': name,
}, make('span', {}, name));

const moveLine = move => make('li', { 'data-key': `${move.from} ${move.to}` },
  make('i', { class: 'swatch moving' }), `Moving from ${move.from} to ${move.to} `, quiet('· ', describeSlots(move.slots)));
