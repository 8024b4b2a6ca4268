// The last hour of the node's samples, with failovers and slot moves at the times that the sentinels and data nodes recorded.
import { make } from './dom.js';
import { bytes, clock, count, duration, microseconds, number } from './format.js';
import { card, foldedList, quiet } from './widgets.js';

/** The position of the slider that selects a sample, at the present. */
export const momentMax = 360;

const spanMinMs = 60_000;
const spanMaxMs = 3_600_000;

const charts = history => [
  { name: 'Requests/s', format: number, lines: [['requests_per_second']] },
  {
    name: history.is_router_latency ? 'Latency at this router' : 'Run time of commands',
    format: microseconds,
    lines: [['p50_us', 'p50'], ['p99_us', 'p99'], ['p999_us', 'p99.9']],
    isLogarithmic: true,
  },
  { name: 'Memory', format: bytes, lines: [['memory_bytes']] },
];

/** A failover is marked where it began, which is the old master's last answer. */
const marksOf = (status, history) => [
  ...status.failovers.filter(one => one.outcome === 'switched')
    .map(one => ({ at: status.time_ms - one.ago_ms, kind: 'failover', text: `Failover of ${one.shard} to ${one.to}` })),
  ...history.moves.map(move => ({ at: move.time_ms, kind: 'move', text: `${count(move.slots, 'slot')} moved from ${move.from} to ${move.to}` })),
].sort((a, b) => b.at - a.at);

export function hour(status, view) {
  const { history } = view;
  if (!history?.samples.length) return null;
  const end = Math.max(status.time_ms, history.samples.at(-1).time_ms);
  const marks = marksOf(status, history).filter(mark => mark.at > end - spanMaxMs);
  const oldest = Math.min(history.samples[0].time_ms, ...marks.map(mark => mark.at)) - history.interval_ms;
  const spanMs = Math.min(spanMaxMs, Math.max(spanMinMs, end - oldest));
  const x = at => 100 - 100 * (end - at) / spanMs;
  const wanted = end - spanMs * (1 - view.moment / momentMax);
  const selected = history.samples.reduce((a, b) => (Math.abs(b.time_ms - wanted) < Math.abs(a.time_ms - wanted) ? b : a));
  return card('hour', `Last ${spanMs < spanMaxMs ? duration(spanMs / 1000) : 'hour'}`, quiet(`Figures at ${clock(selected.time_ms)}`),
    charts(history).map(one => chart(one, history, { x, selected, marks })),
    make('div', { class: 'chart' }, make('div', {}), make('div', {},
      make('input', {
        type: 'range', name: 'moment', max: momentMax, value: view.moment, 'aria-label': 'Time of the figures', 'aria-valuetext': clock(selected.time_ms),
      }),
      make('p', { class: 'axis' }, [1, .5, 0].map(share => quiet(clock(end - share * spanMs)))))),
    marks.length > 0 && foldedList('changes', marks.map(mark => make('li', { 'data-key': mark.text },
      make('i', { class: `swatch ${mark.kind}` }), make('time', { class: 'quiet' }, clock(mark.at)), mark.text)), 4, view));
}

function chart({ name, format, lines, isLogarithmic }, history, { x, selected, marks }) {
  const values = lines.flatMap(([field]) => history.samples.map(sample => sample[field])).filter(Number.isFinite);
  const peak = Math.max(0, ...values);
  const scale = isLogarithmic ? value => Math.log1p(value / Math.max(.01, Math.min(...values))) : value => value;
  const top = scale(peak) * 1.15 || 1;
  const rule = (className, at, title) => make('i', { class: className, style: `left: ${x(at)}%`, title });
  return make('div', { class: 'chart', role: 'group', 'aria-label': name },
    make('div', {}, make('h3', {}, name), lines.map(([field, title], index) =>
      make('p', { class: title ? 'part' : 'value' }, title && quiet(make('i', { class: `swatch series${index}` }), title), format(selected[field])))),
    make('div', { class: 'plot' },
      make('svg', { viewBox: '0 0 100 100', preserveAspectRatio: 'none', 'aria-hidden': 'true' }, lines.map(([field], index) => make('path', {
        class: `series series${index}`,
        d: path(history, field, sample => (100 - 100 * scale(sample[field]) / top).toFixed(2), x),
      }))),
      values.length > 0 && quiet(`peak ${format(peak)}${isLogarithmic ? ', log scale' : ''}`),
      marks.map(mark => rule(mark.kind, mark.at, `${clock(mark.at)} ${mark.text}`)),
      rule('cursor', selected.time_ms)));
}

/** The line is broken where a sample is missing or unknown. A sample without neighbours is a dot. */
const path = ({ samples, interval_ms: intervalMs }, field, y, x) => samples.map((sample, index) => {
  if (!Number.isFinite(sample[field])) return '';
  const before = samples[index - 1];
  const point = `${x(sample.time_ms).toFixed(2)} ${y(sample)}`;
  return Number.isFinite(before?.[field]) && sample.time_ms - before.time_ms < 1.9 * intervalMs ? `L${point}` : `M${point}h0`;
}).join('');
