// Shows where a database's keys and memory are, as a tree of prefixes. A large database is sampled, unless the user asks for all keys.
import { callForEach, patternOfPrefix, sampleKeys, scanKeys } from './batches.js';
import { fromLabel, label } from './bytes.js';
import { deleteKeys } from './deletion.js';
import { make, patch } from './dom.js';
import { bytes, count, number, percent } from './format.js';
import { button, errorLine, form, grid, input, submit } from './forms.js';
import { largestChildren, PrefixTree } from './prefix-tree.js';
import { quiet } from './widgets.js';

/** A database with more keys is sampled. */
const exactKeysMax = 20_000;
const sampleSize = 5000;

/** A prefix that a sample has met less often may be that of a single key, whose figures would be multiplied. */
const sampledKeysMin = 5;
const shownChildrenMax = 50;
const drawIntervalMs = 250;

export function prefixesView(database, openKey, findKeys) {
  const separator = input('Separator', { value: ':', required: '', placeholder: null });
  const progress = make('p', { class: 'quiet', role: 'status' });
  const [error, attempt] = errorLine();
  const list = make('div', { class: 'scroller', id: 'prefixes', onclick: onClick });
  const start = submit('Measure');
  const all = button('Measure all keys', () => measure(true), { hidden: true });
  const stop = button('Stop', () => running?.abort(), { hidden: true });
  const unfolded = new Set();
  let running = null;

  // `scale` is the number of keys that each key of the tree stands for.
  let shown = null;

  function rowOf(name, depth, { keys, bytes: size }, links) {
    const { tree: { root }, scale, isSample } = shown;
    const about = isSample ? '≈ ' : '';
    const share = root.bytes > 0 ? size / root.bytes : keys / root.keys;
    return [
      make('div', { class: 'branch', style: `--depth: ${depth}` }, name),
      about + number(isSample ? Number((keys * scale).toPrecision(2)) : keys),
      root.bytes > 0 ? about + bytes(size * scale) : '–',
      make('div', { class: 'share' }, make('span', { style: `--share: ${share}` }), percent(share)),
      links,
    ];
  }

  function rowsBelow(node, depth) {
    const childrenOf = (parent, limit) => largestChildren(parent, shown.isSample ? sampledKeysMin : 2, limit);
    const children = childrenOf(node, shownChildrenMax);
    const rest = Object.fromEntries(['keys', 'bytes'].map(name => [name, children.reduce((left, child) => left - child[name], node[name])]));
    const rows = children.flatMap(child => {
      const [name, canOpen] = [label(child.prefix), childrenOf(child, 1).length > 0];
      const isOpen = canOpen && unfolded.has(child.prefix);
      const control = (action, attributes, text) =>
        make('button', { type: 'button', 'data-action': action, 'data-prefix': encodeURIComponent(child.prefix), ...attributes }, text);
      const head = canOpen ? control('toggle', { class: 'twig', 'aria-expanded': `${isOpen}` }, make('code', {}, name)) : make('code', {}, name);
      const links = [
        control('find', { class: 'link', 'aria-label': `Show keys of ${name}` }, 'Keys'),
        control('delete', { class: 'link', 'aria-label': `Delete keys of ${name}` }, 'Delete…'),
      ];
      return [rowOf(head, depth, child, links), ...isOpen ? rowsBelow(child, depth + 1) : []];
    });
    return rest.keys > 0 ? [...rows, rowOf(quiet(children.length > 0 ? 'other keys' : 'keys without a common prefix'), depth, rest)] : rows;
  }

  // The table is patched, so that a click or the keyboard's focus survives while the figures grow.
  function draw() {
    const table = shown.tree.root.keys > 0 && grid(['Prefix', 'Keys>', 'Memory>', 'Share', '>'], rowsBelow(shown.tree.root, 0));
    patch(list, make('div', { class: 'scroller', id: 'prefixes' }, table));
  }

  async function onClick({ target }) {
    const { action, prefix: encoded = '' } = target.closest('[data-action]')?.dataset ?? {};
    const prefix = decodeURIComponent(encoded);
    if (action === 'toggle') {
      if (!unfolded.delete(prefix)) unfolded.add(prefix);
      draw();
    } else if (action === 'find') {
      findKeys(patternOfPrefix(prefix));
    } else if (action === 'delete' && await deleteKeys(database, patternOfPrefix(prefix))) {
      await measure(false);
    }
  }

  function describe({ tree: { root: { keys } }, total, isSample, isComplete, unreadable }) {
    const ofTotal = Number.isFinite(total) ? ` of ${number(total)}` : '';
    const extent = isSample ? `Estimated from a sample of ${number(keys)}${ofTotal} keys. It may miss a few large keys, and weighs all shards alike.`
      : isComplete ? (keys > 0 ? `Measured all ${count(keys, 'key')}.` : 'This database has no keys.')
        : `Only the first ${number(keys)}${ofTotal} keys are measured.`;
    return extent + (unreadable > 0 ? ` The memory of ${count(unreadable, 'key')} is left out, because you may not read it.` : '');
  }

  async function collect(wantsAll, signal) {
    // A user who may not count the keys gets the start of a scan.
    const total = await database.call('DBSIZE').catch(() => NaN);
    const isSample = !wantsAll && total > exactKeysMax;
    const found = { tree: new PrefixTree(fromLabel(separator.value) || ':'), total, isSample, isComplete: false, unreadable: 0 };
    const show = suffix => {
      shown = { ...found, scale: isSample ? total / found.tree.root.keys : 1 };
      progress.textContent = describe(found) + suffix;
      draw();
    };
    let drawnAt = 0;
    try {
      for await (const { keys, isLast = false } of isSample ? sampleKeys(database, sampleSize) : scanKeys(database)) {
        for (const [index, size] of (await callForEach(database, keys, ['MEMORY', 'USAGE'])).entries()) {
          if (size instanceof Error && !size.message.startsWith('NOPERM')) throw size;
          if (size instanceof Error) found.unreadable++;
          // A key that has gone meanwhile has no size.
          if (size !== null) found.tree.add(keys[index], size instanceof Error ? 0 : size);
        }
        found.isComplete = isLast;
        if (signal.aborted || (!wantsAll && found.tree.root.keys > exactKeysMax)) break;
        if (!isLast && performance.now() - drawnAt > drawIntervalMs) {
          show(' Measuring…');
          drawnAt = performance.now();
        }
      }
    } finally {
      if (running.signal === signal) show('');
    }
  }

  async function measure(wantsAll) {
    running?.abort();
    const own = running = new AbortController();
    const hadFocus = () => [start, all, stop].includes(document.activeElement);
    const showControls = (isRunning, takesFocus) => {
      [start.hidden, stop.hidden, all.hidden] = [isRunning, !isRunning, isRunning || shown?.isComplete !== false];
      if (takesFocus) (isRunning ? stop : start).focus();
    };
    showControls(true, hadFocus());
    await attempt(() => collect(wantsAll, own.signal));
    if (running === own) showControls(false, hadFocus());
  }

  measure(false);
  return {
    element: make('section', { class: 'card pane tall', 'aria-label': 'Prefixes' },
      make('header', {}, make('h2', {}, 'Prefixes'),
        form('toolbar end', () => measure(false), make('label', { class: 'quiet' }, 'Separator ', separator), all, start, stop)),
      progress, error, list),
  };
}
