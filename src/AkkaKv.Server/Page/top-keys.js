// The keys that take the most memory, and those that take the most time and traffic.
import { label } from './bytes.js';
import { make } from './dom.js';
import { bytes, clock, count, microseconds, number } from './format.js';
import { button, errorLine, fill, grid } from './forms.js';
import { pairs } from './resp.js';
import { describeKeys, typeName } from './types.js';
import { quiet } from './widgets.js';

const keysMax = 50;
const batchSize = 1000;
const collectSeconds = 10;
const pollMs = 1000;

/** A card with a task that the user starts and stops. `task(signal, show)` reports with `show(progress, table)`. */
function taskCard(database, title, verb, hint, task) {
  const progress = make('p', { class: 'quiet', role: 'status' }, hint);
  const result = make('div', { class: 'scroller' });
  const [error, attempt] = errorLine();
  const control = button(verb, toggle, { class: 'action primary' });
  let running = null;

  async function toggle() {
    if (running) {
      running.abort();
      return;
    }
    [running, control.textContent] = [new AbortController(), 'Stop'];
    await attempt(() => task(AbortSignal.any([running.signal, database.signal]), (text, table) => {
      progress.textContent = text;
      if (table !== undefined) fill(result, table);
    }));
    [running, control.textContent] = [null, verb];
  }

  return make('section', { class: 'card pane', 'aria-label': title }, make('header', {}, make('h2', {}, title), control), progress, error, result);
}

export function topKeysView(database, openKey) {
  const link = key => button(label(key), () => openKey(key), { class: 'key', title: label(key) });

  async function findBig(signal, show) {
    const total = await database.call('DBSIZE').catch(() => NaN);
    let [cursor, measured, top] = ['0', 0, []];
    do {
      let keys;
      [cursor, keys] = await database.call('SCAN', cursor, 'COUNT', batchSize);
      const sizes = await database.pipeline(keys.map(key => ['MEMORY', 'USAGE', key]));
      const smallest = top[keysMax - 1]?.size ?? 0;
      const larger = keys.map((key, index) => ({ key, size: sizes[index] }))
        .filter(({ key, size }) => Number.isFinite(size) && size > smallest && !top.some(known => known.key === key))
        .sort((a, b) => b.size - a.size).slice(0, keysMax);
      top = [...top, ...await describeKeys(database, larger.map(({ key }) => key))].filter(({ size }) => size !== null)
        .sort((a, b) => b.size - a.size).slice(0, keysMax);
      measured += sizes.filter(Number.isFinite).length;
      const refusal = measured === 0 && cursor === '0' && sizes.find(size => size instanceof Error);
      if (refusal) throw refusal;
      show(cursor === '0' ? `The largest of ${count(measured, 'key')}.` : `The largest of the first ${number(measured)} of ${number(total)} keys.`,
        larger.length > 0 || top.length === 0
          ? top.length > 0 && grid(['Key', 'Type', 'Size>'], top.map(({ key, type, size }) => [link(key), typeName(type), bytes(size)]))
          : undefined);
    } while (cursor !== '0' && !signal.aborted);
  }

  function hotTable(reports) {
    const [time, traffic] = ['by-cpu-time-us', 'by-net-bytes'].map(name => new Map(reports.flatMap(report => pairs(report.get(name) ?? []))));
    const keys = [...new Set([...time.keys(), ...traffic.keys()])];
    const share = (map, key) => (map.get(key) ?? 0) / Math.max(1, ...map.values());
    const weight = key => Math.max(share(time, key), share(traffic, key));
    return keys.length === 0 ? quiet('No key was used.') : grid(['Key', 'Time>', 'Traffic>'],
      keys.sort((a, b) => weight(b) - weight(a)).slice(0, keysMax).map(key => [link(key), microseconds(time.get(key)), bytes(traffic.get(key))]));
  }

  async function findHot(signal, show) {
    await database.call('HOTKEYS', 'START', 'METRICS', 2, 'CPU', 'NET', 'COUNT', keysMax, 'DURATION', collectSeconds);
    for (let isActive = true; isActive;) {
      if (signal.aborted) await database.call('HOTKEYS', 'STOP');
      // There is one report for each shard.
      const reports = (await database.call('HOTKEYS', 'GET') ?? []).filter(Boolean).map(report => new Map(pairs(report)));
      const seconds = Math.round(Math.max(0, ...reports.map(report => report.get('collection-duration-ms'))) / 1000);
      isActive = reports.some(report => report.get('tracking-active'));
      show(isActive ? `Watching: ${seconds} of ${collectSeconds} s.` : `The ${seconds} s before ${clock(Date.now())}, in all databases.`, hotTable(reports));
      if (isActive) await new Promise(resolve => { setTimeout(resolve, pollMs); });
    }
  }

  return {
    element: make('div', { class: 'split' },
      taskCard(database, 'Big keys', 'Measure', 'Measures every key of this database, a thousand at a time. You can stop at any point.', findBig),
      taskCard(database, 'Hot keys', 'Watch', `Watches the commands of all shards for ${collectSeconds} seconds.`, findHot)),
  };
}
