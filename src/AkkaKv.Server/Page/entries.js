// The entries of a collection, page by page.
import { fromLabel, label } from './bytes.js';
import { make } from './dom.js';
import { arrowKeys, ask, button, fill, form, grid, input, submit } from './forms.js';
import { pager } from './pager.js';
import { pairs } from './resp.js';
import { Scan } from './scan.js';
import { addEntry, check } from './types.js';
import { quiet } from './widgets.js';

const editableBytesMax = 128 * 1024;

const cell = value => make('code', {}, Array.isArray(value)
  ? pairs(value.slice(0, 40)).map(([name, text]) => make('div', {}, quiet(label(name), ' '), label(text))).concat(value.length > 40 ? '…' : [])
  : label(value));

/** `type` is an entry of `types`. `onChanged` is called after each write. */
export function entries({ database, key, body, attempt, signal }, type, onChanged) {
  if (!type) return fill(body, make('p', { class: 'quiet empty' }, 'The page cannot show values of this type. Use the console.'));
  const names = type.columns.map(name => name.replace('>', ''));
  const filter = input(type.filter, { type: 'search' });
  const list = arrowKeys(
    make('div', { class: type.hasShortCells ? 'scroller unwrapped' : 'scroller', id: 'entries', tabindex: type.remove ? -1 : 0 }), '.link');
  const pages = pager(type.length?.[1] ?? type.noun, showRows, attempt);

  function search() {
    const text = fromLabel(filter.value);
    list.replaceChildren();
    return pages.start(new Scan((...step) => type.read(database, key, text, ...step)));
  }

  function showRows(rows) {
    const link = (text, row, action) => button(text, () => action(row), { class: 'link', 'aria-label': `${text} ${label(row[0], 60)}` });
    const links = row => [type.edit && row[1].length <= editableBytesMax && link('Edit', row, edit), link('Delete', row, remove)];
    const width = type.columns.length;
    const [last, absent] = rows.some(row => row.length > width) ? type.lastColumn : [];
    const cells = row => [...row.slice(0, width).map(cell), ...last ? [row[width] ?? quiet(absent)] : [], ...type.remove ? [links(row)] : []];
    fill(list, rows.length > 0 && grid([...type.columns, ...last ? [last] : [], ...type.remove ? ['>'] : []], rows.map(cells)));
    list.querySelectorAll('.link').forEach((one, index) => { one.tabIndex = index === 0 ? 0 : -1; });
  }

  /** Asks, and after a success shows the change. The rows are new then, so the focus goes to the link at the same place. */
  async function change(question, showChange) {
    const links = () => [...list.querySelectorAll('.link')];
    const place = links().indexOf(document.activeElement);
    if (!await ask(question)) return;
    await showChange();
    if (place >= 0) (links()[place] ?? links().at(-1) ?? filter).focus();
    await attempt(onChanged);
  }

  function edit(row) {
    let changed;
    return change({
      title: `Edit ${names[0].toLowerCase()} ${label(row[0], 60)}`, verb: 'Save',
      fields: [{ name: names[1], value: row[1], hasLines: !type.columns[1].endsWith('>') }],
      async action(value) {
        changed = await type.edit(database, key, row, value) ?? value;
      },
    }, () => pages.update(row[0], [row[0], changed, ...row.slice(2)]));
  }

  const remove = row => change(
    { title: `Delete ${names[0].toLowerCase()} ${label(row[0], 60)}?`, verb: 'Delete', isDangerous: true, action: () => type.remove(database, key, row) },
    () => (type.shiftsOnRemove ? search() : pages.update(row[0], null)));

  const add = () => change({
    title: `Add to ${label(key, 60)}`, fields: type.add.fields, verb: 'Add',
    action: async (...values) => check(await addEntry(database, type.add, key, values), `This ${names[0].toLowerCase()} exists.`),
  }, search);

  signal.addEventListener('abort', pages.stop);
  fill(body, type.filter && form('toolbar', search, filter, submit('Show', ''), type.add && button('Add', add)), list, pages.element);
  return search();
}
