// The top of the page: the cluster's health, its problems, and advice for each.
import { make } from './dom.js';
import { clock } from './format.js';
import { foldedList, mark, quiet, shapes } from './widgets.js';

const titles = { healthy: 'Healthy', degraded: 'Degraded', down: 'Down' };
const severities = ['down', 'degraded', 'warning'];

export const isVerdict = health => health in titles;

const featureLevel = ({ feature_level: level, feature_level_obstacle: obstacle }) =>
  level ? `, feature level ${level}${obstacle ? ` (${obstacle})` : ''}` : '';

function clientAddress({ scheme, host, port }, view) {
  const url = `${scheme}://${host.includes(':') ? `[${host}]` : host || location.hostname}:${port}`;
  return make('span', { id: 'clients-address' }, quiet('Clients connect to'), make('code', {}, url),
    make('button', { 'data-copy': url, 'aria-live': 'polite' }, view.copied === url ? 'Copied' : 'Copy'));
}

export const masthead = (status, view) => make('header', { id: 'masthead' },
  make('b', {}, 'AkkaKv'), quiet(status?.version), view.facts?.clients && clientAddress(view.facts.clients, view),
  make('p', { class: 'quiet' }, status && `Seen by ${status.node}${featureLevel(status)}`),
  make('nav', {}, make('a', { href: 'status' }, 'JSON'), make('a', { href: 'metrics' }, 'Metrics')));

export function verdict(status, view) {
  const [health, title, summary] = view.silence
    ? ['unknown', 'No answer', `${view.silence} ${status ? `What follows is from ${clock(view.answeredAt)}. ` : ''}Another node may know more.`]
    : [status.health, titles[status.health], status.summary];
  const problems = [...status?.problems ?? []].sort((a, b) => severities.indexOf(a.severity) - severities.indexOf(b.severity));
  return make('section', { id: 'verdict', class: `card ${health}`, 'data-health': health },
    make('div', { class: 'banner', role: 'status' }, mark(health), make('div', {}, make('h1', {}, title), make('p', {}, summary),
      !view.silence && Boolean(status.room) && make('p', { id: 'room', class: 'quiet' }, status.room),
      !view.silence && Boolean(status.standby) && make('p', { id: 'standby', class: 'quiet' },
        `Role: ${status.standby.role}${typeof status.standby.lag_ms === 'number' ? `, ${Math.floor(status.standby.lag_ms / 1000)} s behind` : ''}`),
      !view.silence && Boolean(status.protected) && make('p', { id: 'protected', class: 'quiet' }, `Protected from eviction: ${status.protected}`),
      !view.silence && Boolean(status.feeds) && make('p', { id: 'feeds', class: 'quiet' }, `Change feeds: ${status.feeds}`))),
    problems.length > 0 && make('div', { id: 'problems' }, foldedList('problems', problems.map(one => problem(one, status, view)), 4, view)));
}

function problem({ kind, severity, shards, text, advice, command }, status, view) {
  const linked = status.shards.length > 1 ? shards.slice(0, 3) : [];
  return make('li', { class: 'problem', 'data-key': `${kind} ${shards} ${command}` },
    mark(severity),
    make('div', {},
      make('p', {}, make('b', {}, text), linked.map(name => [' ', make('button', { 'data-shard': name }, `Show ${name}`)])),
      make('p', { class: 'quiet' }, advice),
      command && make('div', { class: 'command' },
        make('code', {}, command),
        make('button', { 'data-copy': command, 'aria-live': 'polite' }, view.copied === command ? 'Copied' : 'Copy'))));
}

/** Repeats the verdict in the browser's tab. */
export function showInTab(status) {
  const section = document.getElementById('verdict');
  const [outline, sign] = shapes[section.dataset.health];
  const colour = getComputedStyle(section).getPropertyValue('--tone');
  const picture = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 16 16"><path d="${outline}" fill="${colour}"/>`
    + `<path d="${sign}" fill="none" stroke="white" stroke-width="1.6" stroke-linecap="round"/></svg>`;
  const icon = document.querySelector('link[rel=icon]');
  const href = `data:image/svg+xml,${encodeURIComponent(picture)}`;
  if (icon.href !== href) icon.href = href;
  document.title = [section.querySelector('h1').textContent, status?.node, 'AkkaKv'].filter(Boolean).join(' · ');
}
