// One key: its type, TTL and size, what can be done to it, and its value.
import { cut, escape, fromText, label, plainText } from './bytes.js';
import { make } from './dom.js';
import { entries } from './entries.js';
import { bytes, count, timeToLive } from './format.js';
import { ask, button, errorLine, fill, form, input, submit } from './forms.js';
import { showGroups } from './groups.js';
import { indentJson } from './json-text.js';
import { check, describeKeys, typeName, types } from './types.js';
import { figures, quiet } from './widgets.js';

/** A string is shown in parts of this size, and can be edited if it has only one. With escapes it takes up to four times as much. */
const partBytes = 128 * 1024;

/** A JSON document that takes more memory than this is read only by a path. */
const documentBytesMax = 1024 * 1024;

const text = value => make('pre', { class: 'scroller', tabindex: 0, 'aria-label': 'Value' }, plainText(value, true) ?? escape(value));

/** `onChanged(old, key)` is called after a change, with the key's new name, or null if it is gone. */
export function valuePanel(database, onChanged) {
  const element = make('section', { class: 'card pane', id: 'value', 'aria-label': 'Selected key' });
  const [error, attempt] = errorLine();
  const showHint = hint => fill(element, make('p', { class: 'quiet empty' }, hint));
  const chosenParts = new Map();
  let shown = new AbortController();

  async function describe(key) {
    const [facts] = await describeKeys(database, [key]);
    if (facts.refusal) throw facts.refusal;
    const [command, noun] = types[facts.type]?.length ?? [];
    const [length] = await database.pipeline(command ? [[command, key]] : []);
    // A user who may not run the command still sees the rest.
    const details = await types[facts.type]?.describe?.(database, key).catch(() => null);
    return { ...facts, length, details: details ?? (Number.isFinite(length) ? [['Length', count(length, noun)]] : []) };
  }

  const summary = ({ type, ttlMs, size, details }) => figures([['Type', typeName(type)], ['TTL', timeToLive(ttlMs)], ['Size', bytes(size)], ...details]);

  const show = key => attempt(async () => {
    shown.abort();
    const { signal } = shown = new AbortController();
    const hadFocus = element.contains(document.activeElement);
    const title = make('h2', { tabindex: -1 }, make('code', {}, label(key, 1000)));
    const facts = await describe(key).catch(failure => {
      signal.throwIfAborted();
      fill(element, make('header', {}, title), error);
      throw failure;
    });
    signal.throwIfAborted();
    if (facts.type === 'none') return showHint(`${label(key)} does not exist any more.`);
    const top = make('div', {}, summary(facts));
    const body = make('div', { class: 'pane' });
    const reload = async (name = key) => {
      await show(name);
      await onChanged(key, name);
    };
    fill(element, make('header', {}, title), top, actions(facts, reload), error, body);
    if (hadFocus) title.focus({ preventScroll: true });
    element.scrollIntoView({ block: 'nearest' });

    const context = { database, key, body, attempt, signal, reload, chosenParts };
    if (facts.type === 'string') return showString(context, facts.length, 0);
    if (facts.type === 'ReJSON-RL') return showDocument(context, facts.size);
    const showEntries = own => entries(own, types[facts.type], async () => {
      const now = await describe(key);
      if (now.type === 'none') return forget(key);
      fill(top, summary(now));
      return onChanged(key, key);
    });
    return facts.type === 'stream' ? showParts(context, 'stream', { Entries: showEntries, 'Consumer groups': showGroups }) : showEntries(context);
  });

  function forget(key) {
    shown.abort();
    showHint(`${label(key)} is deleted.`);
    return onChanged(key, null);
  }

  function actions({ key, ttlMs }, reload) {
    let renamed;
    const setTtl = () => ask({
      title: 'Time to live', text: 'Leave it empty to keep the key for ever.', verb: 'Save',
      fields: [{ name: 'Seconds', value: ttlMs > 0 ? `${Math.ceil(ttlMs / 1000)}` : '', isNumber: true }],
      action(seconds) {
        check(/^([1-9]\d*)?$/.test(seconds), 'Expected a whole number above 0, or nothing.');
        return seconds ? database.call('EXPIRE', key, seconds) : database.call('PERSIST', key);
      },
    });
    const rename = () => ask({
      title: 'Rename', fields: [{ name: 'Key', value: key }], verb: 'Rename',
      action: async name => check(await database.call('RENAMENX', key, renamed = name), 'A key of this name exists.'),
    });
    const remove = () => ask({ title: 'Delete this key?', text: label(key), verb: 'Delete', isDangerous: true, action: () => database.call('UNLINK', key) });
    return make('div', { class: 'toolbar' },
      button('Reload', () => reload()),
      button('Set TTL', async () => await setTtl() && reload()),
      button('Rename', async () => await rename() && reload(renamed)),
      button('Delete key', async () => await remove() && forget(key), { class: 'action danger' }));
  }

  showHint('Select a key to see its value.');
  return { element, show };
}

/** Lets the user choose between views of a value, given as names and functions of a context. The choice also holds for the next value of that kind. */
function showParts(context, kind, parts) {
  const { body, attempt, signal, chosenParts } = context;
  const controls = Object.keys(parts).map(name => button(name, () => attempt(() => choose(name)), { class: null }));
  const bar = make('div', { class: 'parts' }, controls);
  let shown = new AbortController();

  function choose(name) {
    const own = make('div', { class: 'pane' });
    shown.abort();
    shown = new AbortController();
    chosenParts.set(kind, name);
    for (const control of controls) control.ariaPressed = `${control.textContent === name}`;
    bar.nextSibling?.remove();
    bar.after(own);
    return parts[name]({ ...context, body: own, signal: AbortSignal.any([signal, shown.signal]) });
  }

  fill(body, bar);
  return choose(chosenParts.get(kind) ?? Object.keys(parts)[0]);
}

const editButton = ({ reload }, name, value, save) => button('Edit value', async () =>
  await ask({ title: 'Edit value', fields: [{ name, value, hasLines: true }], verb: 'Save', action: save }) && reload());

async function showString(context, length, start) {
  const { database, key, body, attempt, signal } = context;
  // The bytes after the part tell whether it ends inside a character.
  const read = await database.call('GETRANGE', key, start, start + partBytes + 3);
  const part = cut(read, partBytes);
  const isWhole = start === 0 && part === read;
  const move = (name, to, isPossible) =>
    button(name, () => isPossible && attempt(() => showString(context, length, to).then(() => body.querySelector('pre').focus())),
      { 'aria-disabled': `${!isPossible}` });
  signal.throwIfAborted();
  // An edit starts from the stored text, also where the formatted one is shown.
  const footer = (...notes) => make('div', { class: 'toolbar pager' }, quiet(notes), isWhole
    ? editButton(context, 'Value', part, async value => {
      check(await database.call('GETRANGE', key, 0, partBytes) === part);
      check(await database.call('SET', key, value, 'XX', 'KEEPTTL'));
    })
    : [move('First', 0, start > 0), move('Next', start + part.length, part !== read)]);
  const showStored = own => fill(own.body, text(part), footer(
    !isWhole && `Bytes ${start}–${start + part.length} of ${length}. Too long to edit here. `, plainText(part, true) === null && 'Shown with escapes.'));
  const json = isWhole ? indentJson(part) : null;
  if (json === null) showStored({ body });
  else showParts(context, 'JSON', { 'Formatted JSON': own => fill(own.body, text(fromText(json)), footer()), 'Stored text': showStored });
}

async function showDocument(context, size) {
  const { database, key, body, attempt, signal } = context;
  const path = input('JSONPath, such as $.items[0]', { 'aria-label': 'Path' });
  const result = make('div', { class: 'pane' });
  const read = at => database.call('JSON.GET', key, 'INDENT', '  ', 'NEWLINE', '\n', 'SPACE', ' ', at);

  async function load() {
    const at = path.value ? fromText(path.value) : '.';
    if (at === '.' && size > documentBytesMax) return fill(result, make('p', { class: 'quiet empty' }, 'This document is large. Enter a path to see a part.'));
    const json = await read(at) ?? '';
    const part = cut(json, partBytes);
    signal.throwIfAborted();
    return fill(result, text(part), make('div', { class: 'toolbar pager' },
      quiet(part !== json && `The first ${bytes(partBytes)} of ${bytes(json.length)}. Enter a path to see a part.`),
      at === '.' && part === json && editButton(context, 'Document', json, async value => {
        check(await read('.') === json);
        check(await database.call('JSON.SET', key, '$', value, 'XX'));
      })));
  }

  fill(body, form('toolbar', () => attempt(load), path, submit('Show', '')), result);
  await load();
}
