// The overview of the shards, and the details of the selected one.
import { make } from './dom.js';
import { bytes, count, number } from './format.js';
import { hasMachines, nodeName } from './machines.js';
import { describeSlots, slots } from './slots.js';
import { address, card, figures, healthOfState, mark, measures, memory, quiet, stateOf, table } from './widgets.js';

const largeTilesMax = 9;
const worstFirst = ['down', 'degraded', 'healthy'];

export const worstShard = list => worstFirst.map(health => list.find(shard => shard.health === health)).find(Boolean) ?? list[0];

export function shards(status, view) {
  const list = status.shards;
  const noun = hasMachines(status) ? 'machine' : 'node';
  const tally = worstFirst
    .map(health => [health, list.filter(shard => shard.health === health).length])
    .map(([health, found]) => found > 0 && make('span', { class: 'marked' }, mark(health), `${found} ${health}`));
  return list.length > 0 && card('shards', count(list.length, 'shard'), make('p', { class: 'tally' }, tally),
    slots(status, view),
    list.length > 1 && (list.length > largeTilesMax ? smallTiles(list, view) : largeTiles(list, view, noun)),
    details(list.find(shard => shard.name === view.shard), status));
}

// Radio buttons make a hundred tiles one stop of the Tab key, with the arrow keys between them.
const radio = (name, value, view) => make('input', { type: 'radio', name, value, checked: view[name] === value });

const tiles = (size, list, view, contentOf) => make('div', { id: 'tiles', class: size, role: 'radiogroup', 'aria-label': 'Shard' },
  list.map(shard => make('label', { class: `tile ${shard.health}`, title: shard.name, 'data-key': shard.name },
    radio('shard', shard.name, view), make('span', { class: 'marked' }, mark(shard.health), make('b', {}, shard.name)), contentOf(shard))));

const measured = shard => Object.entries(measures).map(([field, { name, format }]) => [name, format(shard[field])]);

const largeTiles = (list, view, noun) => tiles('large', list, view, shard => [
  quiet(`${shard.nodes.filter(node => stateOf(node) === 'ok').length} of ${count(shard.nodes.length, noun)} ready`),
  figures(measured(shard)),
]);

/** One number for each shard, with a bar of its share of the limit or, without one, of the largest shard's. */
function smallTiles(list, view) {
  const { format, limit } = measures[view.measure];
  const largest = Math.max(1, ...list.map(shard => shard[view.measure] ?? 0));
  return [
    make('div', { id: 'measures', role: 'radiogroup', 'aria-label': 'Compare by' },
      Object.entries(measures).map(([field, { name }]) => make('label', {}, radio('measure', field, view), name))),
    tiles('small', list, view, shard => [
      quiet(format(shard[view.measure])),
      make('i', { class: 'meter', style: `--filled: ${100 * (shard[view.measure] ?? 0) / (shard[limit] || largest)}%` }),
    ]),
  ];
}

function details(shard, status) {
  const [member, voter, heading] = hasMachines(status) ? ['machine', 'voter', 'Machine'] : ['node', 'sentinel', 'Node'];
  const facts = [
    shard.slots?.length && describeSlots(shard.slots),
    shard.quorum_nodes > 1 && `${Math.floor(shard.quorum_nodes / 2) + 1} of ${count(shard.quorum_nodes, member)} confirm each write`,
    shard.sentinel_quorum && `${count(shard.sentinel_quorum, voter)} must agree on a failover`,
    Number.isFinite(shard.epoch) && `epoch ${shard.epoch}`,
  ];
  const numbers = { ...Object.fromEntries(measured(shard)), Memory: memory(shard), Clients: number(shard.clients) };
  return make('div', { id: 'details' },
    make('header', {}, make('h3', {}, shard.name), quiet(facts.filter(Boolean).join(' · '))),
    figures(Object.entries(numbers)),
    table([heading, 'Role', 'State', 'Zone', 'Lag', 'Memory'], shard.nodes.map(node => nodeRow(node, status))));
}

const nodeRow = (node, status) => ({
  key: node.address,
  cells: [
    [mark(healthOfState[stateOf(node)]), address(nodeName(node.address, status))],
    node.role === 'master' ? make('b', {}, node.role) : node.role,
    stateOf(node),
    node.zone && node.zone !== nodeName(node.address, status) ? address(node.zone) : '–',
    bytes(node.role === 'master' ? null : node.lag_bytes),
    bytes(node.memory_bytes),
  ],
});
