// Small graphs of the cluster's totals. They have a sample for each second since the page was opened.
import { make } from './dom.js';
import { duration } from './format.js';
import { measures, memory, quiet } from './widgets.js';

const sampleMs = 1000;
const spanMinMs = 10_000;
const spanMaxMs = 300_000;
const gapMinMs = 8000;

let samples = [];

/** Adds the totals of an answer. Without totals it leaves a gap. */
export function recordSample(totals) {
  const at = Date.now();
  samples = [...samples.filter(sample => sample.at >= at - spanMaxMs), { at, ...totals }];
}

export const graphs = ({ totals }) => make('div', { id: 'graphs' },
  graph('requests_per_second', totals), graph('latency_us', totals), graph('memory_bytes', totals), graph('keys', totals));

function graph(field, totals) {
  const { name, format, limit } = measures[field];
  const runs = unbrokenRuns(field);
  const peak = Math.max(...runs.flat().map(sample => sample[field]));
  const top = Math.max(peak, totals[limit] || peak * 1.25) || 1;
  const now = samples.at(-1).at;
  const spanMs = Math.max(spanMinMs, now - samples[0].at + sampleMs);
  const x = sample => (100 - 100 * (now - sample.at) / spanMs).toFixed(2);
  const y = sample => (100 - 100 * sample[field] / top).toFixed(2);
  const line = run => `M${run.map(sample => `${x(sample)} ${y(sample)}`).join('L')}`;
  return make('section', { class: 'card graph', 'aria-label': name },
    make('h2', {}, name),
    make('p', { class: 'value' }, field === 'memory_bytes' ? memory(totals) : format(totals[field])),
    make('svg', { viewBox: '0 0 100 100', preserveAspectRatio: 'none', 'aria-hidden': 'true' },
      totals[limit] > 0 && make('path', { class: 'limit', d: `M0 ${y({ [field]: totals[limit] })}H100` }),
      make('path', { class: 'area', d: runs.map(run => `${line(run)}V100H${x(run[0])}z`).join('') }),
      make('path', { class: 'line', d: runs.map(line).join('') })),
    make('p', { class: 'axis' }, quiet(`last ${duration(spanMs / 1000)}`), quiet(`peak ${format(peak)}`)));
}

/** Splits the samples at gaps. Each sample covers the second before it, so that a single one is drawn as a line, too. */
function unbrokenRuns(field) {
  const runs = [];
  samples.forEach((sample, index) => {
    if (!Number.isFinite(sample[field])) return;
    const previous = samples[index - 1];
    if (Number.isFinite(previous?.[field]) && sample.at - previous.at < gapMinMs) runs.at(-1).push(sample);
    else runs.push([{ ...sample, at: sample.at - sampleMs }, sample]);
  });
  return runs;
}
