// Asks the node for the status document, and shows it. The server judges the health; the page only marks it as unknown when it is stale.
import { attachControls, shardInUrl } from './controls.js';
import { make, patch } from './dom.js';
import { graphs, recordSample } from './graphs.js';
import { events, failovers } from './history.js';
import { members, thisNode } from './members.js';
import { shards, worstShard } from './shards.js';
import { isVerdict, masthead, showInTab, verdict } from './verdict.js';

const intervalMs = 1000;
const hiddenIntervalMs = 5000;
const timeoutMs = 5000;

// `silence` says why the last status is not current, and is null while it is.
const view = { silence: null, answeredAt: 0, shard: shardInUrl(), measure: 'memory_bytes', unfolded: new Set(), copied: null };
let lastStatus = null;

function render(status = lastStatus) {
  if (!status && !view.silence) return;
  if (status?.shards.length && !status.shards.some(shard => shard.name === view.shard)) view.shard = worstShard(status.shards).name;
  const sections = status ? [masthead, verdict, graphs, shards, members, thisNode, failovers, events] : [masthead, verdict];
  patch(document.querySelector('main'), make('main', { class: view.silence && 'stale' }, sections.map(section => section(status, view))));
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

// Browsers stop the timers of a tab in the background, so its verdict may be hours old when it comes back.
document.addEventListener('visibilitychange', () => {
  if (lastStatus && !view.silence && Date.now() - view.answeredAt > hiddenIntervalMs + timeoutMs) showSilence('This page was paused, and is asking again.');
});

attachControls(view, render);
refresh();
