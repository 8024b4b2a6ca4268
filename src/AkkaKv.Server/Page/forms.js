// Buttons, fields and dialogs of the views that show data.
import { escape, fromText, plainText, unescape } from './bytes.js';
import { make } from './dom.js';

export const button = (text, onclick, attributes = {}) => make('button', { type: 'button', class: 'action', onclick, ...attributes }, text);

export const submit = (text, tone = 'primary') => make('button', { type: 'submit', class: `action ${tone}` }, text);

export const input = (name, attributes = {}) =>
  make('input', { 'aria-label': name, placeholder: name, autocomplete: 'off', autocapitalize: 'off', spellcheck: 'false', ...attributes });

export const field = (name, control) => make('label', { class: 'field' }, make('span', {}, name), control);

export const form = (className, action, ...children) => make('form', {
  class: className,
  onsubmit(event) {
    event.preventDefault();
    action();
  },
}, children);

export const fill = (element, ...children) => element.replaceChildren(...make('div', {}, children).childNodes);

/** Unlike `disabled`, this leaves the keyboard's focus where it is. The button's handler must check for itself. */
export const setEnabled = (control, isEnabled) => control.setAttribute('aria-disabled', `${!isEnabled}`);

/** A line for errors, and a function that runs an action and shows its error there. */
export function errorLine() {
  const line = make('p', { class: 'error', role: 'alert' });
  return [line, async action => {
    line.textContent = '';
    try {
      await action();
    } catch (error) {
      if (error.name !== 'AbortError') line.textContent = error.message;
    }
  }];
}

/** A table of rows of cells. A column's name may end in `>` to align it to the right. */
export function grid(columns, rows) {
  const align = index => columns[index].endsWith('>') && 'number';
  return make('table', { class: 'grid' },
    make('thead', {}, make('tr', {}, columns.map((name, index) => make('th', { scope: 'col', class: align(index) }, name.replace('>', ''))))),
    make('tbody', {}, rows.map(cells => make('tr', {}, cells.map((cell, index) => make('td', { class: align(index) }, cell))))));
}

/**
 * Asks in a dialog, which stays open until `action` has succeeded with the fields' bytes. Resolves to whether it has.
 * Each field is { name, value, hasLines, isNumber }. `choice` is an element to show above them.
 */
export function ask({ title, text, choice, fields = [], verb, isDangerous, action }) {
  const needsEscapes = fields.some(({ value = '', hasLines }) => plainText(value, hasLines) === null);
  const controls = fields.map(({ name, value = '', hasLines }) => Object.assign(
    hasLines ? make('textarea', { rows: 8, spellcheck: 'false', 'aria-label': name }) : input(name, { placeholder: null }),
    { value: needsEscapes ? escape(value) : plainText(value, hasLines) }));
  const useEscapes = make('input', { type: 'checkbox', checked: needsEscapes, disabled: needsEscapes });
  const [error, attempt] = errorLine();
  const cancel = button('Cancel', () => dialog.close());
  let running = null;
  let succeeded = false;

  function run() {
    running ??= attempt(async () => {
      await action(...controls.map(control => (useEscapes.checked ? unescape : fromText)(control.value)));
      succeeded = true;
      dialog.close();
    }).then(() => { running = null; });
  }

  const dialog = make('dialog', { 'aria-label': title, onkeydown: event => event.key === 'Enter' && (event.ctrlKey || event.metaKey) && run() },
    form('stack', run,
      make('h2', {}, title), text && make('p', {}, text), choice, fields.map(({ name }, index) => field(name, controls[index])),
      fields.some(one => !one.isNumber) && make('label', { class: 'quiet' }, useEscapes, ' Read \\n, \\xff and \\\\ as escapes'),
      error, make('div', { class: 'toolbar end' }, cancel, submit(verb, isDangerous ? 'danger' : 'primary'))));
  document.getElementById('workspace').append(dialog);
  dialog.showModal();
  (choice?.control ?? controls[0] ?? cancel).focus();
  return new Promise(resolve => dialog.addEventListener('close', async () => {
    dialog.remove();
    await running;
    resolve(succeeded);
  }));
}

/** Lets the arrow keys move between a container's buttons, which together are one stop of the Tab key. */
export function arrowKeys(container, selector) {
  container.addEventListener('focusin', ({ target }) => {
    if (target.matches(selector)) container.querySelectorAll(selector).forEach(item => { item.tabIndex = item === target ? 0 : -1; });
  });
  container.addEventListener('keydown', event => {
    const items = [...container.querySelectorAll(selector)];
    const index = items.indexOf(event.target);
    const next = items[{ ArrowDown: index + 1, ArrowUp: index - 1, Home: 0, End: items.length - 1 }[event.key]];
    if (index < 0 || !next) return;
    event.preventDefault();
    next.focus();
  });
  return container;
}
