// The tabs, the login, and the views that need it. A view keeps its state while another tab is shown.
import { clientsView, slowLogView } from './activity.js';
import { Database } from './connection.js';
import { consoleView } from './console.js';
import { make } from './dom.js';
import { button, errorLine, field, fill, form, input, submit } from './forms.js';
import { keysView } from './keys.js';
import { prefixesView } from './prefixes.js';
import { currentUser, logIn, logOut, sessionEvents } from './session.js';
import { topKeysView } from './top-keys.js';
import { quiet } from './widgets.js';

const tabs = {
  keys: ['Keys', keysView],
  prefixes: ['Prefixes', prefixesView],
  console: ['Console', consoleView],
  top: ['Big and hot keys', topKeysView],
  slow: ['Slow log', slowLogView],
  clients: ['Clients', clientsView],
};

const workspace = document.getElementById('workspace');
const account = make('div', { id: 'account' });
const views = new Map();
let database = new Database(0);

// Why no login is possible: null if it is, and undefined until the node has said.
let obstacle;

const tabInUrl = () => Object.keys(tabs).find(name => name === new URLSearchParams(location.hash.slice(1)).get('view'));

function viewOf(name) {
  if (!views.has(name)) {
    views.set(name, tabs[name][1](database, openKey, findKeys));
    workspace.append(views.get(name).element);
  }
  return views.get(name);
}

function openKey(key) {
  location.hash = 'view=keys';
  viewOf('keys').open(key);
}

function findKeys(pattern) {
  location.hash = 'view=keys';
  viewOf('keys').find(pattern);
}

function loginForm(reason) {
  const user = input('User', { value: 'default', required: '', placeholder: null, autocomplete: 'username' });
  const password = input('Password', { type: 'password', placeholder: null, autocomplete: 'current-password' });
  const [error, attempt] = errorLine();
  error.textContent = reason ?? '';
  const element = form('card stack notice', () => attempt(() => logIn(user.value, password.value)),
    make('h2', {}, 'Log in'), make('p', { class: 'quiet' }, 'Use the same user and password as a client does. That user’s rights apply here.'),
    field('User', user), field('Password', password),
    !isSecureContext && make('p', { class: 'quiet' }, 'This page does not use HTTPS, so the password and the data travel unencrypted.'),
    error, submit('Log in'));
  return { element, focus: password };
}

/** Drops all views, with the data that they show. */
function reset(number, reason) {
  database.close();
  database = new Database(number);
  views.clear();
  workspace.replaceChildren();
  const notice = obstacle ? { element: make('p', { class: 'card notice' }, obstacle) } : currentUser() === null && loginForm(reason);
  if (notice) {
    views.set('notice', notice);
    workspace.append(notice.element);
  }
}

function showAccount() {
  const number = input('Database', { type: 'number', min: 0, value: 0, placeholder: null, onchange() {
    if (number.value === '' || !number.checkValidity()) number.value = database.number;
    reset(Number(number.value));
    showTab(false);
  } });
  fill(account, !obstacle && currentUser() !== null && [make('label', {}, quiet('Database'), number), quiet(currentUser()), button('Log out', logOut)]);
}

function showTab(takesFocus) {
  const name = tabInUrl();
  document.querySelector('main').hidden = Boolean(name);
  workspace.hidden = !name;
  for (const link of document.querySelectorAll('#tabs a')) link.ariaCurrent = link.dataset.tab === (name ?? '') ? 'page' : null;
  if (!name || obstacle === undefined) return;
  const shown = views.get('notice') ?? viewOf(name);
  for (const view of views.values()) view.element.hidden = view !== shown;
  shown.reload?.();
  if (takesFocus) shown.focus?.focus();
}

/** Takes the node's answer to "about". */
export function showWorkspace(facts) {
  if (facts.data_obstacle === obstacle) return;
  obstacle = facts.data_obstacle;
  start();
}

function start(reason) {
  reset(0, reason);
  showAccount();
  showTab(true);
}

fill(document.getElementById('tabs'),
  make('nav', { 'aria-label': 'Views' },
    make('a', { href: '#', 'data-tab': '' }, 'Overview'),
    Object.entries(tabs).map(([name, [title]]) => make('a', { href: `#view=${name}`, 'data-tab': name }, title))),
  account);
addEventListener('hashchange', () => showTab(true));
sessionEvents.addEventListener('change', ({ detail }) => start(detail));
showTab(false);
