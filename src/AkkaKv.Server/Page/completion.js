// Completes commands and subcommands in the console's field, and shows the syntax of the one that is typed.
import { lookUp, parseDocs } from './command-docs.js';
import { make } from './dom.js';
import { button, fill } from './forms.js';
import { quiet } from './widgets.js';

const shownNamesMax = 40;

/** Returns the `element` to show below the field, and `update`, which must be called when a script has changed the field's text. */
export function completion(database, line) {
  const element = make('div', { id: 'completion' });
  let commands = new Map();

  // What Tab goes through. It stays the same from one Tab to the next, although the text changes.
  let offer = { names: [] };
  let chosen = -1;

  function draw() {
    const { command } = lookUp(commands, line.value);
    const first = Math.max(0, chosen - 2);
    const names = offer.names.slice(first, first + shownNamesMax).map((name, index) =>
      button(name, () => accept(name), { class: 'name', tabindex: -1, 'aria-current': first + index === chosen && 'true' }));
    fill(element,
      names.length > 0 && make('div', { class: 'names', role: 'group', 'aria-label': 'Completions' }, quiet('Tab'), names),
      command && make('p', {}, make('code', {}, command.syntax), ' ', quiet(command.summary, command.isDeprecated && ' Deprecated.')));
  }

  function update() {
    [offer, chosen] = [lookUp(commands, line.value), -1];
    draw();
  }

  function accept(name) {
    line.value = `${offer.before}${name} `;
    line.focus();
    update();
  }

  function chooseNext() {
    chosen = (chosen + 1) % offer.names.length;
    line.value = offer.before + offer.names[chosen];
    draw();
  }

  // Tab leaves the field as usual when there is nothing to complete, or after Escape.
  function onKey(event) {
    if (event.key === 'Escape') {
      offer = { names: [] };
      draw();
    } else if (event.key === 'Tab' && !event.shiftKey && offer.names.length > 0 && line.selectionStart === line.value.length) {
      event.preventDefault();
      if (offer.names.length === 1) accept(offer.names[0]);
      else chooseNext();
    }
  }

  line.addEventListener('input', update);
  line.addEventListener('keydown', onKey);
  // The console works without completion for a user who may not read the documentation.
  database.call('COMMAND', 'DOCS').then(reply => {
    commands = parseDocs(reply);
    update();
  }, () => {});
  return { element, update };
}
