// What the tests of the key browser and the console share: a tab, the router's own port, and the steps of a user.
import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { after, afterEach } from 'node:test';
import { browser, newTab, pageUrl } from './browser.mjs';

export const routerPort = Number(new URL(pageUrl).port) - 40;
const { page, errors } = await newTab();
export { page };
after(() => browser.close());
afterEach(async () => {
  assert.doesNotMatch(await page.locator('body').innerText(), /null|undefined|NaN|false|Infinity|\[object/);
  assert.deepEqual(errors.splice(0), []);
});

/** The raw replies to inline commands, with blanks for line ends. */
export async function ask(port, commands) {
  const socket = connect(port, '127.0.0.1');
  socket.write(`${commands.join('\r\n')}\r\nQUIT\r\n`);
  return Buffer.concat(await socket.toArray()).toString('latin1').replaceAll('\r\n', ' ').replace(/ \+OK $/, '');
}

export const server = (...commands) => ask(routerPort, commands);
export const times = (length, item) => Array.from({ length }, (_, index) => item(index));
export const button = (name, scope = page) => scope.getByRole('button', { name, exact: true });
export const tab = name => page.getByRole('link', { name, exact: true }).click();
export const see = (text, scope = page) => scope.getByText(text).filter({ visible: true }).first().waitFor();
// A closed dialog stays in the document until the browser delivers its close event, so the tests look only at open ones.
export const [keys, value, dialog, log] = ['#workspace [aria-label=Keys]', '#value', 'dialog[open]', '#log'].map(selector => page.locator(selector));

export async function logIn(user, password) {
  await page.getByLabel('User').fill(user);
  await page.getByLabel('Password').fill(password);
  await page.keyboard.press('Enter');
}

export async function search(pattern) {
  await keys.getByLabel('Pattern').fill(pattern);
  await page.keyboard.press('Enter');
}

export async function open(key) {
  await search(key);
  await button(key, keys).click();
  await value.getByRole('heading', { name: key, exact: true }).waitFor();
}

/** Fills the dialog's fields in their order, and submits it. */
export async function answer(...texts) {
  await dialog.waitFor();
  const own = await dialog.elementHandle();
  for (const [index, text] of texts.entries()) await dialog.getByRole('textbox').nth(index).fill(text);
  await page.keyboard.press('Control+Enter');
  return own;
}

export const confirm = async (...texts) => (await answer(...texts)).waitForElementState('hidden');

export async function type(line) {
  await button('Run').waitFor();
  await page.getByLabel('Command', { exact: true }).fill(line);
  await page.keyboard.press('Enter');
}
