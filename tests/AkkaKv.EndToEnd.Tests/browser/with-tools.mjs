// The tree of prefixes, bulk deletion, the details of values and the console's completion, at the router of two real shards from `akkakv local`.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pageUrl, screenshot } from './browser.mjs';
import { button, confirm, dialog, keys, logIn, open, page, search, see, server, tab, times, value } from './workspace.mjs';

const prefixes = page.getByRole('region', { name: 'Prefixes' });
const rowOf = (text, scope) => scope.getByRole('row').filter({ has: page.getByText(text, { exact: true }) });
const cellsOf = async (text, scope) => (await rowOf(text, scope).getByRole('cell').allInnerTexts()).map(cell => cell.trim());
const prepare = async (...commands) => assert.doesNotMatch(await server(...commands), /(^| )-[A-Z]/);

/** Writes keys whose names have one hash tag in each batch of 500, so that no command spans shards. */
const fill = (prefix, thousands) => prepare(...times(2 * thousands, batch => `MSET ${times(500, index => `${prefix}{${batch}}${index} x`).join(' ')}`));

async function chooseDatabase(number) {
  await page.getByRole('spinbutton', { name: 'Database', exact: true }).fill(`${number}`);
  await page.keyboard.press('Enter');
}

async function preview(pattern) {
  await dialog.getByLabel('Pattern').fill(pattern);
  await page.keyboard.press('Enter');
}

/** Holds back the second request that has this command, and resolves to the function that lets it go. */
function holdSecond(command) {
  let seen = 0;
  return new Promise(resolve => {
    page.route('**/exchange/**', route => {
      if (!route.request().postData()?.includes(command) || ++seen !== 2) return route.continue();
      return resolve(() => route.continue().then(() => page.unrouteAll({ behavior: 'wait' })));
    });
  });
}

await prepare(
  'ACL SETUSER admin on >secret ~* &* +@all', 'ACL SETUSER janitor on >word ~tmp:own:* +@all -command', 'ACL SETUSER reader on >word ~* +@read +@connection',
  ...times(120, index => `HSET shop:user:${index} name "User ${index}"`), ...times(40, index => `SETRANGE shop:cart:${index} 2000 x`),
  ...times(30, index => `SET session:${index} x`), 'SET shop:version 1', 'SET plain 1',
  ...['<u>a</u>', '\\xff\\x00', 'a*[b]\\\\'].flatMap(name => times(3, index => `SET "${name}:${index}" x`)), 'SET aab:1 x');

test('the tree has the keys and the memory of each prefix, over both shards', async () => {
  await page.goto(`${pageUrl}#view=prefixes`);
  await logIn('admin', 'secret');
  await see('Measured all 202 keys');
  assert.equal((await cellsOf('shop:', prefixes))[1], '161');
  await button('shop:').press('Enter');
  assert.equal(await page.evaluate(() => document.activeElement.ariaExpanded), 'true');
  assert.deepEqual((await prefixes.locator('.branch').allInnerTexts()).slice(0, 5), ['shop:', 'shop:cart:', 'shop:user:', 'other keys', 'session:']);
  const sizes = (await server(...times(40, index => `MEMORY USAGE shop:cart:${index}`))).match(/\d+/g);
  const [, count, memory] = await cellsOf('shop:cart:', prefixes);
  assert.deepEqual([count, memory], ['40', `${Number((sizes.reduce((sum, size) => sum + Number(size), 0) / 1024).toPrecision(3))} KB`]);
  assert.equal(await page.locator('u').count(), 0);
  await screenshot(page, 'prefixes');
  await page.setViewportSize({ width: 360, height: 800 });
  for (const name of ['Keys', 'Prefixes']) {
    await tab(name);
    await see(name === 'Keys' ? '1–100' : 'shop:cart:');
    await screenshot(page, `${name.toLowerCase()}-phone`);
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 360);
  }
  await page.setViewportSize({ width: 1280, height: 800 });
});

test('a prefix with markup, binary bytes or wildcards leads to exactly its keys', async () => {
  for (const [prefix, key] of [['<u>a</u>:', '<u>a</u>:2'], ['"\\xff\\x00:"', '"\\xff\\x00:2"'], ['a*[b]\\:', 'a*[b]\\:2']]) {
    await button(`Show keys of ${prefix}`).click();
    await button(key, keys).waitFor();
    await see('3 keys', keys);
    await tab('Prefixes');
  }
});

test('the tree stays small whatever the names are, and its sums stay right', async () => {
  assert.deepEqual(await page.evaluate(async () => {
    const { PrefixTree } = await import('./page/prefix-tree.js');
    const tree = new PrefixTree('::');
    for (let index = 0; index < 100_000; index++) tree.add(`${index % 50}::${index}::${'x::'.repeat(20)}`, 2);
    const size = node => [...node.children.values()].reduce((sum, child) => sum + size(child), 1);
    return [size(tree.root), tree.root.bytes, tree.root.children.get('7::').keys];
  }), [1 + 50 + 5 * 20_000, 200_000, 2000]);
});

test('a prefix is deleted only after its preview, and no other key is', async () => {
  for (const prefix of ['a*[b]\\:', '"\\xff\\x00:"', '<u>a</u>:']) {
    await button(`Delete keys of ${prefix}`).click();
    await see('3 keys match', dialog);
    assert.equal(await page.locator('u').count(), 0);
    await button('Delete 3 keys').click();
    await see('Done. Deleted 3 keys.', dialog);
    await button('Close').click();
    await button(`Delete keys of ${prefix}`).waitFor({ state: 'detached' });
  }
  await button('Delete keys of shop:user:').click();
  await see('120 keys match. These are the first 100.', dialog);
  await screenshot(page, 'deletion');
  // Neither Enter nor a pattern that has had no preview deletes anything.
  await dialog.getByLabel('Pattern').fill('*');
  await button('Delete', dialog).click({ force: true });
  await page.keyboard.press('Escape');
  await tab('Keys');
  await search('');
  await button('Delete keys…').click();
  await preview('');
  await see('Enter a pattern', dialog);
  await preview('nothing*');
  await see('No key matches', dialog);
  await page.keyboard.press('Escape');
  assert.equal(await server('DBSIZE', 'EXISTS aab:1'), ':193 :1');
});

test('a deletion keeps to the type that the key browser shows', async () => {
  await keys.getByLabel('Type').selectOption('hash');
  await search('shop:*');
  await button('Delete keys…').click();
  await button('Delete 120 keys').click();
  await see('Done.', dialog);
  await button('Close').click();
  await see('No keys', keys);
  await keys.getByLabel('Type').selectOption('');
  assert.equal(await server('DBSIZE'), ':73');
});

test('a large database is sampled, says so, and can be measured in full', async () => {
  await fill('cache:', 16);
  await fill('job:', 5);
  await tab('Prefixes');
  await button('Measure').click();
  await button('Measure all keys').waitFor();
  await see('Estimated from a sample of 5,000 of 21.1K keys');
  assert.match((await cellsOf('cache:', prefixes))[1], /^≈ 1[3-8]K$/);
  await screenshot(page, 'prefixes-sample');
  await button('Measure all keys').click();
  await see('Measured all 21,073 keys');
  assert.equal((await cellsOf('job:', prefixes))[1], '5,000');
});

test('a deletion shows its progress, stops, and says how many keys are gone', async () => {
  await button('Delete keys of cache:').click();
  await see('16,000 keys match', dialog);
  const held = holdSecond('SCAN');
  await button('Delete 16,000 keys').click();
  const release = await held;
  await see(/^Deleted [1-9]/, dialog);
  await screenshot(page, 'deletion-running');
  await button('Stop', dialog).click();
  await release();
  await see('Stopped.', dialog);
  const deleted = Number((await dialog.getByRole('status').innerText()).replace(/\D/g, ''));
  assert.ok(deleted > 0 && deleted < 2000);
  assert.equal(await server('DBSIZE'), `:${21_073 - deleted}`);
  await server('FLUSHALL');
  await button('Close').click();
  await see('This database has no keys');
});

test('a deletion keeps to the chosen database, and takes names that do not fit into one request', async () => {
  const names = times(30, index => `long:${index}${'n'.repeat(50_000)}`);
  await prepare('SET long:kept 1', 'SELECT 1', ...names.map(name => `SET ${name} 1`));
  await chooseDatabase(1);
  await button('Delete keys of long:').click();
  await button('Delete 30 keys').click();
  await see('Done. Deleted 30 keys.', dialog);
  await button('Close').click();
  assert.equal(await server('DEL long:kept', 'SELECT 1', 'DBSIZE'), ':1 +OK :0');
  await chooseDatabase(0);
});

test('JSON in a string is formatted, and neither its numbers nor the stored text change', async () => {
  const stored = '{"id":9007199254740993,"price":1.50e+400,"2":"<u>a, {b}</u>","2":[ ],"tags":["\\"x\\"",{}]}';
  await prepare(`SET order '${stored}'`, 'SET broken \'{"a":1,}\'');
  await tab('Keys');
  await open('order');
  await button('Formatted JSON').waitFor();
  assert.equal(await value.locator('pre').innerText(),
    '{\n  "id": 9007199254740993,\n  "price": 1.50e+400,\n  "2": "<u>a, {b}</u>",\n  "2": [],\n  "tags": [\n    "\\"x\\"",\n    {}\n  ]\n}');
  await screenshot(page, 'json');
  await button('Edit value').click();
  await confirm();
  assert.equal(await server('GET order'), `$${stored.length} ${stored}`);
  await button('Stored text').click();
  await see(stored, value);
  await open('broken');
  await see('{"a":1,}', value);
  assert.equal(await button('Formatted JSON').count(), 0);
});

test('random JSON is indented as the browser does it, and hidden characters and deep nesting do no harm', async () => {
  assert.deepEqual(await page.evaluate(async () => {
    const [{ indentJson }, { fromText }] = await Promise.all([import('./page/json-text.js'), import('./page/bytes.js')]);
    let seed = 103;
    const random = limit => (seed = seed * 48_271 % 2_147_483_647) % limit;
    const some = item => Array.from({ length: random(4) }, item);
    const text = () => some(() => [...'a "\\{}[],:\né😀\u00a0'][random(14)]).join('');
    const any = depth => [
      text, () => -random(999) / 8, () => null, () => some(() => any(depth + 1)), () => Object.fromEntries(some(() => [text(), any(depth + 1)])),
    ][random(depth < 4 ? 5 : 3)]();
    const failures = Array.from({ length: 1000 }, () => [any(0)])
      .filter(one => indentJson(fromText(JSON.stringify(one, null, ['', '\t', '\r\n'][random(3)]))) !== JSON.stringify(one, null, 2));
    return [failures, indentJson(fromText('["\u202e"]')), indentJson('["\xff"]'), indentJson('['.repeat(60_000) + ']'.repeat(60_000)), indentJson('12')];
  }), [[], '[\n  "\\u202e"\n]', null, null, null]);
});

test('a stream shows its groups with their lag, consumers and pending entries', async () => {
  await prepare(
    ...times(9, index => `XADD orders 170000000000${index}-0 item ${index}`), 'XADD lonely 1-1 a b', 'XGROUP CREATE orders billing 0',
    'XGROUP CREATE orders "<u>\\xff" 0', 'XREADGROUP GROUP billing worker-1 COUNT 3 STREAMS orders >', 'XACK orders billing 1700000000000-0',
    'XREADGROUP GROUP billing <u>two</u> COUNT 1 STREAMS orders >');
  await open('orders');
  await button('Consumer groups').click();
  await button('billing').click();
  const [groups, consumers, pending] = ['Groups', 'Consumers of billing', 'Oldest pending entries of billing']
    .map(name => value.getByRole('region', { name, exact: true }));
  await pending.waitFor();
  assert.deepEqual(await cellsOf('billing', groups), ['billing', '2', '3', '5', '1700000000003-0']);
  assert.deepEqual((await cellsOf('worker-1', consumers)).slice(0, 2), ['worker-1', '2']);
  assert.match((await cellsOf('1700000000003-0', pending)).join('|'), /\|<u>two<\/u>\|\d+ (s|min)\|1$/);
  await screenshot(page, 'groups');
  await server('XDEL orders 1700000000006-0');
  await button('"<u>\\xff"').click();
  await see('Consumers of "<u>\\xff"', value);
  assert.equal((await cellsOf('billing', groups))[3], 'unknown');
  await open('lonely');
  await see('no consumer groups', value);
  await button('Entries').click();
  await button('Delete 1-1').waitFor();
});

test('a hash shows the TTLs of its fields, which an edit keeps', async () => {
  await prepare('HSET login name Ada token 7f3a "\\xff" raw', 'HEXPIRE login 36000 FIELDS 2 token "\\xff"', 'HSET lasting a b');
  await open('login');
  await button('Edit token').click();
  await confirm('9c1e');
  await see('9c1e', value);
  assert.deepEqual(await Promise.all(['name', 'token', '"\\xff"'].map(async name => (await cellsOf(name, value))[2])), ['none', '10 h', '10 h']);
  await screenshot(page, 'field-ttls');
  await open('lasting');
  await button('Edit a').waitFor();
  assert.equal(await value.getByRole('columnheader', { name: 'TTL' }).count(), 0);
});

test('the console completes commands and subcommands, and shows their syntax', async () => {
  const [line, hints] = [page.getByLabel('Command', { exact: true }), page.locator('#completion')];
  const afterTab = () => line.press('Tab').then(() => line.inputValue());
  await tab('Console');
  await line.fill('xin');
  await button('XINFO', hints).waitFor();
  assert.equal(await afterTab(), 'XINFO ');
  assert.deepEqual([await afterTab(), await afterTab()], ['XINFO CONSUMERS', 'XINFO GROUPS']);
  await see('XINFO GROUPS key', hints);
  await screenshot(page, 'completion');
  await line.fill('config g');
  await button('GET', hints).click();
  assert.equal(await line.inputValue(), 'config GET ');
  await line.fill('zadd scores ');
  await see('ZADD key [NX | XX] [GT | LT] [CH] [INCR] score member [score member ...]', hints);
  await screenshot(page, 'syntax');
  await line.fill('ge');
  await line.press('Escape');
  assert.equal(await afterTab(), 'ge');
  await button('Run').and(page.locator(':focus')).waitFor();
});

test('the rights of the user apply to the tree and to a deletion', async () => {
  await prepare('FLUSHALL', ...times(5, index => `SET tmp:own:${index} x`), ...times(4, index => `SET tmp:other:${index} x`));
  for (const [user, outcome, left] of [['reader', /NOPERM.*unlink/, 9], ['janitor', 'Done. Deleted 5 keys. Left 4 keys that you may not delete.', 4]]) {
    await button('Log out').click();
    await logIn(user, 'word');
    await tab('Prefixes');
    await button('Delete keys of tmp:').click();
    await button('Delete 9 keys').click();
    await see(outcome, dialog);
    await button('Close').click();
    assert.equal(await server('DBSIZE'), `:${left}`);
  }
  await see('The memory of 4 keys is left out');
});
