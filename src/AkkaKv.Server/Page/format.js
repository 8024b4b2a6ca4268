// Numbers as text. An unknown number is a dash, never zero.

const orDash = format => value => (Number.isFinite(value) ? format(value) : '–');
const exact = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const rounded = new Intl.NumberFormat('en', { maximumSignificantDigits: 3 });
const compact = new Intl.NumberFormat('en', { maximumSignificantDigits: 3, notation: 'compact' });

const inUnits = (step, units) => orDash(value => {
  let unit = 0;
  for (; value >= 999.5 && unit < units.length - 1; unit++) value /= step;
  return `${rounded.format(value)} ${units[unit]}`;
});

export const number = orDash(value => (value < 10_000 ? exact : compact).format(value));
export const percent = orDash(share => `${Math.round(100 * share)}%`);
export const bytes = inUnits(1024, ['B', 'KB', 'MB', 'GB', 'TB']);
export const microseconds = inUnits(1000, ['µs', 'ms', 's']);
export const milliseconds = inUnits(1000, ['ms', 's']);
export const count = (value, noun) => `${exact.format(value)} ${noun}${value === 1 ? '' : 's'}`;
export const clock = unixMs => new Date(unixMs).toLocaleTimeString('en-GB');

export const duration = orDash(seconds => {
  if (seconds < 120) return `${Math.round(seconds)} s`;
  if (seconds < 7200) return `${Math.round(seconds / 60)} min`;
  return seconds < 172_800 ? `${Math.round(seconds / 3600)} h` : `${Math.round(seconds / 86_400)} days`;
});

/** A reply of PTTL. */
export const timeToLive = ms => (ms === -1 ? 'none' : duration(ms >= 0 ? (ms ?? NaN) / 1000 : NaN));

/** The first few items, and how many more there are. */
export const some = (items, limit) => items.slice(0, limit).join(', ') + (items.length > limit ? ` and ${items.length - limit} more` : '');
