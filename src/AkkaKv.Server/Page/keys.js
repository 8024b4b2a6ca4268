// The key browser: a page of keys, and beside it the selected one.
import { fromLabel, label } from './bytes.js';
import { deleteKeys } from './deletion.js';
import { make } from './dom.js';
import { bytes, number, timeToLive } from './format.js';
import { arrowKeys, ask, button, errorLine, field, fill, form, grid, input, submit } from './forms.js';
import { pager } from './pager.js';
import { Scan } from './scan.js';
import { addEntry, check, describeKeys, typeName, types } from './types.js';
import { valuePanel } from './value.js';
import { quiet } from './widgets.js';

const naturalOrder = new Intl.Collator('en', { numeric: true }).compare;

const typeOptions = isOffered => Object.entries(types).filter(([, type]) => isOffered(type)).map(([value, { name }]) => make('option', { value }, name));

export function keysView(database) {
  const pattern = input('Pattern or key, such as user:*', { type: 'search', 'aria-label': 'Pattern' });
  const type = make('select', { 'aria-label': 'Type', onchange: search }, make('option', { value: '' }, 'All types'), typeOptions(() => true));
  const total = quiet();
  const list = arrowKeys(make('div', { class: 'scroller', id: 'key-list' }), '.key');
  const [error, attempt] = errorLine();
  const pages = pager('key', showKeys, attempt);
  const panel = valuePanel(database, onChanged);
  let selected = null;

  async function readKeys(match, wanted, cursor, count) {
    // A name without wildcards needs no search.
    if (match && !/[*?[\\]/.test(match)) {
      const found = await database.call('TYPE', match);
      return ['0', found !== 'none' && (!wanted || found === wanted) ? [[match]] : []];
    }
    const [next, keys] = await database.call('SCAN', cursor, 'COUNT', count, ...match ? ['MATCH', match] : [], ...wanted ? ['TYPE', wanted] : []);
    return [next, keys.map(key => [key])];
  }

  function search() {
    const [match, wanted] = [fromLabel(pattern.value), type.value];
    list.replaceChildren();
    pages.start(new Scan((cursor, count) => readKeys(match, wanted, cursor, count)));
    showTotal();
  }

  // The total is only a hint, which not every user may read.
  const showTotal = () => database.call('DBSIZE').then(size => `${number(size)} in all`, () => '').then(text => fill(total, text));

  async function showKeys(rows, isCurrent) {
    const keys = await describeKeys(database, rows.map(([key]) => key).sort(naturalOrder));
    if (!isCurrent()) return;
    const stop = Math.max(0, keys.findIndex(({ key }) => key === selected));
    fill(list, keys.length > 0 && grid(['Key', 'Type', 'TTL>', 'Size>'], keys.map(({ key, type: found, ttlMs, size, refusal }, index) => [
      button(label(key), ({ currentTarget }) => open(key, currentTarget),
        { class: 'key', tabindex: index === stop ? 0 : -1, 'aria-current': key === selected && 'true', title: label(key) }),
      found === null ? quiet(refusal.message.startsWith('NOPERM') ? 'no access' : 'unknown') : found === 'none' ? quiet('gone') : typeName(found),
      timeToLive(ttlMs),
      bytes(size),
    ])));
    if (stop === 0) list.scrollTop = 0;
  }

  function open(key, control) {
    selected = key;
    list.querySelector('[aria-current]')?.removeAttribute('aria-current');
    control?.setAttribute('aria-current', 'true');
    return panel.show(key);
  }

  /** The panel has changed the key `old`, whose name is now `key`, or null. */
  async function onChanged(old, key) {
    selected = key;
    showTotal();
    await pages.update(old, key === null ? null : [key]);
    if (key === null) (list.querySelector('.key') ?? pattern).focus();
  }

  async function create() {
    const kind = make('select', {}, typeOptions(one => one.add));
    let key;
    const isNamed = await ask({
      title: 'New key', choice: field('Type', kind), fields: [{ name: 'Key' }], verb: 'Continue',
      action: async name => check(await database.call('EXISTS', key = name) === 0, 'A key of this name exists.'),
    });
    const { name, add } = types[kind.value];
    const isCreated = isNamed && await ask({
      title: `New ${name} ${label(key)}`, fields: add.fields, verb: 'Create',
      action: async (...values) => check(await addEntry(database, add, key, values), 'A key of this name exists.'),
    });
    if (isCreated) await Promise.all([open(key), onChanged(key, key)]);
  }

  function find(match) {
    [pattern.value, type.value] = [label(match, Infinity), ''];
    search();
  }

  async function deleteMatching() {
    if (!await deleteKeys(database, fromLabel(pattern.value), type.value)) return;
    search();
    if (selected !== null) await panel.show(selected);
  }

  search();
  return {
    element: make('div', { class: 'split' },
      make('section', { class: 'card pane', 'aria-label': 'Keys' },
        make('header', {}, make('h2', {}, 'Keys'), total, button('Delete keys…', deleteMatching), button('New key', create)),
        form('toolbar', search, pattern, type, submit('Search')), error, list, pages.element),
      panel.element),
    focus: pattern,
    open,
    find,
  };
}
