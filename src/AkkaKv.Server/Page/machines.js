// The machines of a cluster of `akkakv start`. They stand for its zones, sentinels and spare nodes.
import { make } from './dom.js';
import { bytes, count } from './format.js';
import { address, card, healthOfState, mark, quiet, stateOf, table } from './widgets.js';

const foldedMax = 12;

export const hasMachines = status => status.machines?.length > 0;

/** A data node's address as the operator knows it: for a machine, without the port. */
export const nodeName = (node, status) => (hasMachines(status) ? node.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1') : node);

export function machines(status, view) {
  if (!hasMachines(status)) return null;
  const list = status.machines;
  const isLong = list.length > foldedMax;
  const isOpen = view.unfolded.has('machines');
  const shown = isLong && !isOpen ? [...list].sort((a, b) => (stateOf(a) === 'ok') - (stateOf(b) === 'ok')).slice(0, foldedMax) : list;
  const hasZones = list.some(machine => machine.zone);
  const columns = ['Machine', 'State', 'Role', 'Votes', ...hasZones ? ['Zone'] : [], 'Memory', 'Disk free'];
  return card('machines', count(list.length, 'machine'), quiet(`${list.filter(machine => machine.state !== 'down').length} of ${list.length} answer`),
    table(columns, shown.map(machine => row(machine, hasZones))),
    isLong && make('button', { class: 'fold', 'data-fold': 'machines', 'aria-expanded': `${isOpen}` },
      isOpen ? 'Show fewer' : `Show all ${list.length} machines`));
}

function roles({ role, shard, leads }) {
  if (!shard) return role;
  if (!leads?.length) return `${role} of ${shard.replaceAll(',', ', ')}`;
  const others = shard.split(',').filter(name => !leads.includes(name));
  return `master of ${leads.join(', ')}${others.length ? `; replica of ${others.join(', ')}` : ''}`;
}

const row = (machine, hasZones) => ({
  key: machine.address,
  cells: [
    [mark(healthOfState[stateOf(machine)]), address(machine.address)],
    machine.leaving ? `${stateOf(machine)}, leaving` : stateOf(machine),
    roles(machine),
    machine.voter ? 'yes' : 'no',
    ...hasZones ? [machine.zone || '–'] : [],
    bytes(machine.memory_bytes),
    [bytes(machine.disk_free_bytes), machine.disk_size_bytes > 0 && make('small', {}, ` of ${bytes(machine.disk_size_bytes)}`)],
  ],
});
