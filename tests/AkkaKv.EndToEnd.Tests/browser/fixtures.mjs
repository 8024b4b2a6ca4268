// Status documents of clusters on Kubernetes, whose names are long.

const gigabyte = 2 ** 30;
const zones = ['eu-central-1a', 'eu-central-1b', 'eu-central-1c'];
const pod = (role, index, port) => `checkout-akkakv-${role}-${index}.checkout-akkakv-${role}.payments-production.svc.cluster.local:${port}`;

const usage = (shards, load) => ({
  keys: Math.round(shards * load * 1_840_000),
  memory_bytes: shards * load * 2 * gigabyte,
  max_memory_bytes: shards * 4 * gigabyte,
  requests_per_second: shards * load * 21_400,
  latency_us: load * 14,
  clients: shards * 48,
});

const shard = (index, shards) => ({
  name: `shard${index + 1}`,
  health: 'healthy',
  slots: [[Math.floor(index * 16_384 / shards), Math.floor((index + 1) * 16_384 / shards) - 1]],
  quorum_nodes: 3,
  sentinel_quorum: 2,
  epoch: 4,
  ...usage(1, 1 + Math.sin(index * 7) / 3),
  nodes: zones.map((zone, place) => ({
    address: pod('data', 3 * index + place, 6379), zone, role: place ? 'replica' : 'master', state: 'ok', lag_bytes: place * 640, memory_bytes: 2 * gigabyte,
  })),
});

export const healthy = shards => ({
  health: 'healthy',
  summary: 'Every shard serves, and would survive the loss of any process or zone.',
  node: 'checkout-akkakv-sentinel-0',
  time_ms: Date.now(),
  problems: [],
  totals: usage(shards, 1),
  zones: zones.map((name, index) => ({ name, nodes: shards, nodes_down: 0, masters: index ? 0 : shards, sentinels: 1, stops_shards: [] })),
  shards: Array.from({ length: shards }, (_, index) => shard(index, shards)),
  spares: [],
  sentinels: zones.map((zone, index) => ({ name: `sentinel-${index}`, address: pod('sentinel', index, 26379), zone, state: 'ok' })),
  moves: [],
  failovers: [],
  events: [],
  process: null,
});

function loseNode(status, { name, nodes }) {
  Object.assign(nodes[2], { state: 'down', lag_bytes: null, memory_bytes: null });
  status.shards.find(one => one.name === name).health = 'degraded';
  status.zones[2].nodes_down++;
  status.zones.slice(0, 2).forEach(zone => zone.stops_shards.push(name));
  status.problems.push({
    kind: 'node_down',
    severity: 'degraded',
    shards: [name],
    text: `${nodes[2].address} is down.`,
    advice: 'Start it again. If it is gone for good, remove it.',
    command: `redis-cli -u redis://${pod('sentinel', 0, 26379)} SENTINEL FORGET ${name} ${nodes[2].address}`,
  });
}

/** shard2 has lost its master and failed over, while slots move from shard1 to shard3. */
export function degraded(shards) {
  const status = { ...healthy(shards), health: 'degraded', summary: 'Every shard serves, but shard2 would not survive another failure.' };
  const [to, , from] = status.shards[1].nodes.map(node => node.address);
  const steps = Object.entries({ detected: 210, agreed: 222, tried: 222, elected: 251, selected: 268, promoted: 304, reconfigured: 370, switched: 372 });
  const lastSlot = status.shards[0].slots[0][1];
  loseNode(status, status.shards[1]);
  status.moves.push({ from: 'shard1', to: 'shard3', slots: [[Math.floor(lastSlot * .8), lastSlot]] });
  status.spares.push({ address: pod('data', 3 * shards, 6379), zone: zones[0] });
  status.failovers.push({
    shard: 'shard2', from, to, manual: false, outcome: 'switched', epoch: 4, ago_ms: 184_000, count: 1, steps: steps.map(([name, ms]) => ({ name, ms })),
  });
  status.events = ['+switch-master', '+odown', '+sdown'].map(name => ({ ago_ms: 184_000, name, text: `master shard2 ${from}` }));
  return status;
}

/** A hundred shards: several are degraded, and shard58 is down. */
export function down() {
  const status = { ...degraded(100), health: 'down', summary: '1 of 100 shards does not serve.' };
  const lost = status.shards[57];
  [16, 33, 57, 81].forEach(index => loseNode(status, status.shards[index]));
  Object.assign(lost, { health: 'down' }, Object.fromEntries(Object.keys(status.totals).map(field => [field, null])));
  lost.nodes[0].state = 'down';
  status.problems.push({ kind: 'shard_down', severity: 'down', shards: [lost.name], text: 'shard58 has no master.', advice: 'Start one of its nodes.', command: null });
  status.failovers.unshift({
    shard: lost.name, from: lost.nodes[0].address, to: null, manual: false, outcome: '-failover-abort-not-elected', ago_ms: 2000, count: 37, steps: [],
  });
  return status;
}

/** Seven machines of `akkakv start`: one of shard2 is down, and one is a spare. */
export function machineDown() {
  const status = { ...healthy(2), node: '10.0.0.11', health: 'degraded', summary: 'Both shards serve, but a machine is down.' };
  const nodes = status.shards.flatMap(one => one.nodes.map(node => [node, one.name]));
  Object.assign(nodes[5][0], { state: 'down', lag_bytes: null, memory_bytes: null });
  status.shards[1].health = 'degraded';
  status.machines = nodes.map(([node, name], index) => {
    node.address = `10.0.0.${11 + index}:6380`;
    const disk = node.state === 'ok' ? { disk_size_bytes: 100 * gigabyte, disk_free_bytes: 61 * gigabyte } : {};
    return { ...node, ...disk, address: `10.0.0.${11 + index}`, shard: name, voter: index < 5, leaving: false };
  });
  status.machines.push({ address: '10.0.0.17', zone: zones[0], state: 'ok', role: 'spare', shard: null, voter: false, leaving: false });
  status.problems.push({
    kind: 'machine_down',
    severity: 'degraded',
    shards: ['shard2'],
    text: 'A machine is down: 10.0.0.16.',
    advice: 'Start it again, as a service or with the command, or check its network.',
    command: 'akkakv start --data-dir DIR --no-new-cluster',
  });
  return status;
}
