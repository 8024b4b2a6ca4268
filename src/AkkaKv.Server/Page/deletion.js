// Deletes the keys that match a pattern, after a preview. Both are scans, so the page never holds more than a step's keys.
import { callForEach, scanKeys } from './batches.js';
import { fromLabel, label } from './bytes.js';
import { make } from './dom.js';
import { bytes, count, number } from './format.js';
import { button, errorLine, fill, form, grid, input, setEnabled, submit } from './forms.js';
import { check, describeKeys, typeName } from './types.js';
import { quiet } from './widgets.js';

const examplesMax = 100;

/** An ACL that refuses one key may allow the next. One that refuses the command allows none. */
const isRefusedKey = reply => reply.message.startsWith('NOPERM') && !/ to run the '/.test(reply.message);

const examplesTable = keys => grid(['Key', 'Type', 'Size>'], keys.map(({ key, type, size }) =>
  [make('code', {}, label(key)), type === null ? quiet('no access') : type === 'none' ? quiet('gone') : typeName(type), bytes(size)]));

/** Opens the dialog with a pattern, which may be empty, and optionally a type. Resolves, when it is closed, to whether keys may have been deleted. */
export function deleteKeys(database, firstPattern, type = '') {
  const pattern = input('Pattern, such as session:*', { 'aria-label': 'Pattern', value: firstPattern && label(firstPattern, Infinity), oninput: forget });
  const status = make('p', { role: 'status' });
  const bar = make('progress', { 'aria-label': 'Progress', hidden: true });
  const examples = make('div', { class: 'scroller', tabindex: 0, 'aria-label': 'Matching keys' });
  const details = make('div', { class: 'stack' },
    examples, make('p', { class: 'quiet' }, 'This cannot be undone. Matching keys that are written meanwhile are deleted too.'));
  const [error, attempt] = errorLine();
  const close = button('Close', () => dialog.close());
  const stop = button('Stop', () => running?.abort(), { hidden: true });
  const remove = button('Delete', () => previewed && run(deleteAll), { class: 'action danger' });
  let running = null;
  let ended = Promise.resolve();
  let hasSent = false;

  // The options of the scan that the preview shows. Only those can be deleted, whatever the field says by then.
  let previewed = null;

  function forget() {
    running?.abort();
    offer(null);
    status.textContent = 'Nothing is deleted before you have seen a preview.';
    examples.replaceChildren();
  }

  function offer(options, text = 'Delete') {
    [previewed, remove.textContent] = [options, text];
    setEnabled(remove, options !== null);
  }

  function run(task) {
    if (running) return;
    running = new AbortController();
    [stop.hidden, bar.hidden] = [false, false];
    bar.removeAttribute('value');
    ended = attempt(() => task(running.signal)).then(() => {
      if (document.activeElement === stop) close.focus();
      [running, stop.hidden, bar.hidden, pattern.readOnly] = [null, true, true, false];
    });
  }

  async function startPreview() {
    // The search for the last pattern may still wait for its last reply.
    if (running?.signal.aborted) await ended;
    run(preview);
  }

  /** The steps of a scan, which also move the bar. A user who may not count the keys gets a bar without a position. */
  async function* steps(options) {
    const total = await database.call('DBSIZE').catch(() => 0);
    for await (const step of scanKeys(database, options)) {
      if (total > 0) bar.value = Math.min(1, step.searched / total);
      yield step;
    }
  }

  async function preview(signal) {
    const typed = pattern.value;
    offer(null);
    examples.replaceChildren();
    details.hidden = false;
    check(fromLabel(typed) !== '', 'Enter a pattern. * matches all keys.');
    const options = ['MATCH', fromLabel(typed), ...type ? ['TYPE', type] : []];
    const listed = [];
    let found = 0;
    status.textContent = 'Searching…';
    for await (const { keys, searched, isLast } of steps(options)) {
      const added = await describeKeys(database, keys.slice(0, examplesMax - listed.length));
      if (pattern.value !== typed) return;
      found += keys.length;
      listed.push(...added);
      if (added.length > 0) fill(examples, examplesTable(listed));
      status.textContent = `${count(found, 'key')} found among about ${number(searched)} so far.`;
      if (isLast) {
        status.textContent = found === 0 ? 'No key matches.'
          : `${count(found, 'key')} ${found === 1 ? 'matches' : 'match'}.${found > listed.length ? ` These are the first ${listed.length}.` : ''}`;
      }
      if (isLast || signal.aborted) {
        if (found > 0) offer(options, isLast ? `Delete ${count(found, 'key')}` : 'Delete all that match');
        return;
      }
    }
  }

  async function deleteAll(signal) {
    const options = previewed;
    let [deleted, refused, outcome] = [0, 0, 'Stopped. '];
    const report = start => {
      status.textContent = `${start}Deleted ${count(deleted, 'key')}.${refused > 0 ? ` Left ${count(refused, 'key')} that you may not delete.` : ''}`;
    };
    offer(null);
    [details.hidden, pattern.readOnly] = [true, true];
    stop.focus();
    report('');
    try {
      for await (const { keys, isLast } of steps(options)) {
        if (signal.aborted) break;
        hasSent = true;
        // One command for each key, because an ACL refuses a command with several keys as a whole.
        const replies = await callForEach(database, keys, ['UNLINK']);
        const failures = replies.filter(reply => reply instanceof Error);
        deleted += replies.filter(reply => reply === 1).length;
        refused += failures.filter(isRefusedKey).length;
        const failure = failures.find(reply => !isRefusedKey(reply));
        if (failure) throw failure;
        if (isLast) outcome = 'Done. ';
        report('');
      }
    } finally {
      report(outcome);
    }
  }

  const title = `Delete ${type ? `keys of the type ${typeName(type)}` : 'keys'} in database ${database.number}`;
  const dialog = make('dialog', { id: 'deletion', 'aria-label': title },
    make('div', { class: 'stack' },
      make('h2', {}, title), form('toolbar', startPreview, pattern, submit('Preview', '')),
      make('div', { class: 'toolbar' }, status, bar), details,
      error, make('div', { class: 'toolbar end' }, close, stop, remove)));
  document.getElementById('workspace').append(dialog);
  dialog.showModal();
  forget();
  if (firstPattern) run(preview);
  return new Promise(resolve => dialog.addEventListener('close', async () => {
    running?.abort();
    dialog.remove();
    await ended;
    resolve(hasSent);
  }));
}
