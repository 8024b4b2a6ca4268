// Asks the node for the status document, and shows it. The server judges the health; the page only marks it as unknown when it is stale.
import { backup } from './backup.js';
import { attachControls, shardInUrl } from './controls.js';
import { make, patch } from './dom.js';
import { graphs, recordSample } from './graphs.js';
import { events, failovers } from './history.js';
import { hour, momentMax } from './hour.js';
import { machines } from './machines.js';
import { members, thisNode } from './members.js';
import { shards, worstShard } from './shards.js';
import { isVerdict, masthead, showInTab, verdict } from './verdict.js';
import { showWorkspace } from './workspace.js';

const intervalMs = 1000;
const hiddenIntervalMs = 5000;
const timeoutMs = 5000;
const factsIntervalMs = 10_000;

// `silence` says why the last status is not current, and is null while it is.
const view = {
  silence: null, answeredAt: 0, shard: shardInUrl(), measure: 'memory_bytes', unfolded: new Set(), copied: null, facts: null, history: null, moment: momentMax,
};
let lastStatus = null;

function render(status = lastStatus) {
  if (!status && !view.silence) return;
  if (status?.shards.length && !status.shards.some(shard => shard.name === view.shard)) view.shard = worstShard(status.shards).name;
  const sections = status ? [verdict, machines, graphs, hour, shards, members, backup, thisNode, failovers, events] : [verdict];
  const main = document.querySelector('main');
  patch(document.getElementById('masthead'), masthead(status, view));
  patch(main, make('main', { class: view.silence && 'stale', hidden: main.hidden && '' }, sections.map(section => section(status, view))));
  showInTab(status);
}

function showSilence(reason) {
  view.silence = reason;
  recordSample(null);
  render();
}

/** A document that cannot be shown throws, and does not replace the last one. */
function showStatus(status) {
  if (!isVerdict(status.health)) throw new Error('no verdict');
  view.silence = null;
  recordSample(status.totals);
  render(status);
  lastStatus = status;
  view.answeredAt = Date.now();
}

async function refresh() {
  const request = new AbortController();
  const deadline = setTimeout(() => request.abort(), timeoutMs);
  let response;
  try {
    response = await fetch('status', { signal: request.signal });
    if (response.ok) showStatus(await response.json());
    else showSilence(`The request for the status failed with HTTP ${response.status}.`);
  } catch {
    if (request.signal.aborted) showSilence(`This node did not answer within ${timeoutMs / 1000} seconds.`);
    else showSilence(response ? 'The reply is not a status that this page can read.' : 'This node cannot be reached.');
  } finally {
    clearTimeout(deadline);
    setTimeout(refresh, document.hidden ? hiddenIntervalMs : intervalMs);
  }
}

/** Asks for what changes seldom. If the node does not answer, the last answers stay, and `refresh` reports it. */
async function refreshFacts() {
  try {
    const response = await fetch('about', { signal: AbortSignal.timeout(timeoutMs) });
    const refusal = response.status === 403 ? await response.text() : `The request for "about" failed with HTTP ${response.status}.`;
    if (response.ok || !view.facts) view.facts = response.ok ? await response.json() : { data_obstacle: refusal };
    showWorkspace(view.facts);
    if (view.facts.has_history) view.history = await (await fetch('history', { signal: AbortSignal.timeout(timeoutMs) })).json();
    render();
  } catch {
    showWorkspace(view.facts ?? { data_obstacle: 'This node cannot be reached.' });
  } finally {
    setTimeout(refreshFacts, factsIntervalMs);
  }
}

// Browsers stop the timers of a tab in the background, so its verdict may be hours old when it comes back.
document.addEventListener('visibilitychange', () => {
  if (lastStatus && !view.silence && Date.now() - view.answeredAt > hiddenIntervalMs + timeoutMs) showSilence('This page was paused, and is asking again.');
});

attachControls(view, render);
refresh();
refreshFacts();
