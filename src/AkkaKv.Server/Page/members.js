// The cluster's parts other than shards: zones, sentinels, spare nodes, and the node that serves the page.
import { make } from './dom.js';
import { count, duration, number, percent, some } from './format.js';
import { hasMachines } from './machines.js';
import { address, card, figures, foldedList, healthOfState, mark, memory, quiet } from './widgets.js';

export function members(status, view) {
  if (hasMachines(status)) return null;
  const { zones, sentinels, spares } = status;
  const list = (id, title, rows, aside) => rows.length > 0 && card(id, title, quiet(aside), foldedList(id, rows, 6, view));
  const troubledFirst = [...zones].sort((a, b) => isTroubled(b) - isTroubled(a));
  const answering = sentinels.filter(sentinel => sentinel.state === 'ok').length;
  return make('div', { id: 'members' },
    list('zones', 'Zones', troubledFirst.map(zone => zoneRow(zone, zones))),
    list('sentinels', 'Sentinels', sentinels.map(sentinelRow), `${answering} of ${sentinels.length} answer`),
    list('spares', 'Spare nodes', spares.map(spare => row(null, spare.address, [spare.zone]))));
}

const isTroubled = zone => zone.nodes_down > 0 || zone.stops_shards.length > 0;

const row = (health, name, facts, remark) => make('li', { class: 'marked', 'data-key': name },
  health && mark(health),
  make('div', {}, address(name), make('p', { class: 'quiet' }, facts.filter(Boolean).join(' · ')), remark && make('p', {}, remark)));

function zoneHealth(zone, zones) {
  if (zone.nodes_down > 0) return zone.nodes_down === zone.nodes ? 'down' : 'degraded';
  if (!isTroubled(zone)) return 'healthy';
  return zones.length > 1 ? 'degraded' : 'warning';
}

const zoneRow = (zone, zones) => row(zoneHealth(zone, zones), zone.name || 'Unknown zone',
  [count(zone.nodes, 'node') + (zone.nodes_down ? `, ${zone.nodes_down} down` : ''), count(zone.masters, 'master'), count(zone.sentinels, 'sentinel')],
  zone.stops_shards.length > 0 && `Its loss would stop ${some(zone.stops_shards, 3)}.`);

const sentinelRow = sentinel => row(healthOfState[sentinel.state], sentinel.address || sentinel.name,
  [sentinel.state, sentinel.address && sentinel.name, sentinel.zone]);

export const thisNode = ({ node, process, machines }) => process && card('process', machines?.length ? 'This machine' : 'This node', quiet(node), figures([
  ['Keys', number(process.keys)],
  ['Memory', memory(process)],
  ['Requests/s', number(process.requests_per_second)],
  ['Clients', number(process.clients)],
  ['Hit rate', percent(process.hits / (process.hits + process.misses))],
  ['Uptime', duration(process.uptime_seconds)],
]));
