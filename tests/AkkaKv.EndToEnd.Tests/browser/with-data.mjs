// The page of the router of two real shards from `akkakv local`. The tests prepare and check the data at the router's own port.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pageUrl, screenshot } from './browser.mjs';
import { answer, ask, button, confirm, dialog, keys, log, logIn, open, page, routerPort, search, see, server, tab, times, type, value } from './workspace.mjs';

assert.doesNotMatch(await server(
  'ACL SETUSER admin on >secret ~* &* +@all', 'ACL SETUSER reader on >word ~user:* +@read +@connection',
  ...times(250, index => `HSET user:${index} name "User ${index}" email user${index}@example.com visits ${index * 37}`),
  'SET greeting hello EX 3600', 'SET "raw\\xff" "\\x00\\r\\n\\\\"', 'SET <u>key</u> <u>value</u>', 'SETRANGE long 200000 end',
  'RPUSH queue a b a', 'SADD tags red green', `ZADD scores ${times(1500, index => `${index} player${index}`).join(' ')}`, 'XADD events 1-1 kind login',
  'JSON.SET doc $ \'{"id":9007199254740993}\'', 'VADD vectors VALUES 2 1 0 east', 'BF.ADD bloom a', 'CF.ADD cuckoo a', 'CMS.INITBYDIM sketch 10 2',
  'TOPK.RESERVE top 3', 'TDIGEST.CREATE digest'), /(^| )-[A-Z]/);

test('data need a login, which survives a reload', async () => {
  await page.goto(`${pageUrl}#view=keys`);
  await logIn('admin', 'wrong');
  await see('password is wrong');
  await screenshot(page, 'login');
  await logIn('admin', 'secret');
  await see('1–100');
  await page.reload();
  await see('265 in all');
  await see(`redis://127.0.0.1:${routerPort}`);
  assert.doesNotMatch(await page.evaluate(() => JSON.stringify([sessionStorage, localStorage])), /secret/);
});

test('the pages of a pattern have every key of both shards once', async () => {
  const found = [];
  await search('user:*');
  for (const range of ['1–100', '101–200', '201–250']) {
    if (found.length > 0) await button('Next', keys).click();
    await see(range);
    found.push(...await keys.locator('.key').allInnerTexts());
  }
  assert.deepEqual(found.sort(), times(250, index => `user:${index}`).sort());
  await button('Previous', keys).click();
  await see('101–200');
});

test('the keyboard alone finds, opens and edits a key', async () => {
  await search('user:7?');
  await see('10 keys');
  const names = await keys.locator('.key').allInnerTexts();
  for (const key of ['Tab', 'Tab', 'Tab', 'ArrowDown', 'Enter']) await page.keyboard.press(key);
  await see(`${names[1].replace(':', '')}@example.com`, value);
  await screenshot(page, 'keys');
  for (let stops = 0; await page.evaluate(() => document.activeElement.ariaLabel) !== 'Edit name'; stops++) {
    assert.ok(stops < 12);
    await page.keyboard.press('Tab');
  }
  await page.keyboard.press('Enter');
  await screenshot(page, 'editor');
  await confirm('Zoë');
  await value.locator('[aria-label="Edit name"]:focus').waitFor();
  assert.equal(await server(`HGET ${names[1]} name`), '$4 Zo\xc3\xab');
});

test('every type is shown', async () => {
  for (const [key, name, content] of [
    ['greeting', 'string', 'hello'], ['queue', 'list', '3 items'], ['tags', 'set', 'green'], ['scores', 'sorted set', 'player99'],
    ['events', 'stream', 'login'],
    ['doc', 'JSON', '"id": 9007199254740993'], ['vectors', 'vector set', 'east'], ['bloom', 'Bloom filter', 'Capacity'], ['cuckoo', 'cuckoo filter', 'Size'],
    ['sketch', 'count-min sketch', 'width'], ['top', 'top-k', 'decay'], ['digest', 't-digest', 'Compression'],
  ]) {
    await open(key);
    await see(content, value);
    assert.match(await value.innerText(), new RegExp(`Type\\s+${name}\\s+TTL\\s+(none|\\d+ min)\\s+Size\\s+[\\d.]+ K?B`));
    assert.equal(await value.getByRole('alert').textContent(), '');
  }
  await open('long');
  await see('Too long to edit', value);
  await button('Next', value).click();
  await see('Bytes 131072–200003');
});

test('names and values stay text, and binary ones survive an edit', async () => {
  await open('<u>key</u>');
  await see('<u>value</u>', value);
  assert.equal(await page.locator('u').count(), 0);
  await open('"raw\\xff"');
  await button('Edit value').click();
  await confirm(`${await dialog.getByRole('textbox').inputValue()}\\xfe`);
  assert.equal(await server('GET "raw\\xff"'), '$5 \0 \\\xfe');
});

test('an edit keeps the TTL, and does not overwrite the change of another client', async () => {
  await open('greeting');
  await button('Edit value').click();
  await server('SET greeting other KEEPTTL');
  await answer('mine');
  await see('changed since it was read', dialog);
  await page.keyboard.press('Escape');
  await button('Reload', value).click();
  await see('other', value);
  await button('Edit value').click();
  await confirm('mine');
  assert.match(await server('GET greeting', 'TTL greeting'), /^\$4 mine :3\d\d\d$/);
});

test('a list loses the chosen item, and none if its indexes have shifted', async () => {
  await open('queue');
  await button('Delete 2').click();
  await confirm();
  await see('2 items', value.locator('dl'));
  await button('Delete 1').click();
  await server('LPUSH queue z');
  await answer();
  await see('changed since it was read', dialog);
  await page.keyboard.press('Escape');
  assert.equal(await server('LRANGE queue 0 -1'), '*3 $1 z $1 a $1 b');
});

test('a collection is paged and filtered, and its entries are changed', async () => {
  await open('scores');
  await see('1–100', value);
  await button('Next', value).click();
  await button('Edit player150').click();
  await confirm('1e4');
  await see('10000', value);
  await button('Next', value).click();
  await button('Edit player200').waitFor();
  await value.getByLabel('Pattern of members').fill('player149?');
  await page.keyboard.press('Enter');
  await see('10 members', value);
  await button('Delete player1499').click();
  await confirm();
  await see('1,499 members', value);
  await open('doc');
  await button('Edit value').click();
  await confirm('[1]');
  assert.equal(await server('ZSCORE scores player150', 'JSON.GET doc'), '$5 10000 $3 [1]');
});

test('a key is created, gets a TTL and another name, and is deleted', async () => {
  await button('New key').click();
  await dialog.getByRole('combobox').selectOption('hash');
  await confirm('{new}a');
  await confirm('field', 'text');
  await value.getByRole('heading', { name: '{new}a' }).waitFor();
  await button('Set TTL').click();
  await confirm('86400');
  await see('24 h', value);
  await button('Rename').click();
  await confirm('{new}b');
  await button('{new}b', keys).waitFor();
  assert.equal(await server('HGETALL {new}b'), '*2 $5 field $4 text');
  await button('Delete key').click();
  await confirm();
  assert.equal(await server('EXISTS {new}a {new}b'), ':0');
});

test('an array shows and changes the exact elements at any index', async () => {
  await server(
    `ARSET seats 10 ${times(97, index => `guest${index}`).join(' ')}`, 'ARMSET seats 9007199254740992 bob 9007199254740993 cy 18446744073709551614 dan');
  await open('seats');
  await see('100 elements', value.locator('dl'));
  await button('Edit 9007199254740993').click();
  await confirm('cyd');
  await button('Delete 9007199254740992').click();
  await confirm();
  await button('Add', value).click();
  await answer('10', 'ada');
  await see('This index exists', dialog);
  await confirm('3', 'ada');
  await button('Edit 3').waitFor();
  await screenshot(page, 'array');
  assert.equal(await value.getByRole('alert').textContent(), '');
  assert.equal(await server('ARMGET seats 3 10 9007199254740992 9007199254740993', 'DEL seats'), '*4 $3 ada $6 guest0 $-1 $3 cyd :1');
});

test('a time series shows its settings and dates, is paged, and its samples are changed', async () => {
  await server(
    'TS.CREATE heat LABELS room <u>hall</u>', 'TS.CREATE {heat}max RETENTION 86400000', 'TS.CREATERULE heat {heat}max AGGREGATION max 60000',
    ...times(150, index => `TS.ADD heat ${1_700_000_000_000 + 1000 * index} 0.1`), 'TS.ADD heat 9007199254740993 5');
  await open('{heat}max');
  await see(/Retention\s*24 h\s*Source\s*heat/, value);
  await open('heat');
  for (const text of ['151 samples', 'room=<u>hall</u>', 'max of 60000 ms to {heat}max', '2023-11-14 22:13:20.000', /^0\.1$/]) await see(text, value);
  await screenshot(page, 'time-series');
  await button('Edit 1700000000000').click();
  await confirm('2.50');
  await see(/^2\.5$/, value);
  await see('2023-11-14 22:13:20.000', value);
  await button('Next', value).click();
  await button('Delete 9007199254740993').click();
  await confirm();
  await see('150 samples', value.locator('dl'));
  await button('Add', value).click();
  await confirm('0', '7');
  await button('Edit 0').waitFor();
  assert.equal(await server('TS.RANGE heat 0 1700000000000', 'DEL heat {heat}max'), '*2 *2 :0 +7 *2 :1700000000000 +2.5 :2');
});

test('values that are too large for a page are read in smaller steps', async () => {
  await server('EVAL "for i = 1, 12 do redis.call(\'RPUSH\', KEYS[1], string.rep(\'x\', 750000)) end" 1 wide');
  await open('wide');
  await button('Delete 11').waitFor();
});

test('the console runs transactions, waits, subscribes, and keeps no password', async () => {
  await tab('Console');
  for (const line of ['MULTI', 'INCR "a b"', 'LRANGE "a b" 0 1', 'EXEC']) await type(line);
  await see(/1\) \(integer\) 1\s+2\) \(error\) WRONGTYPE/, log);
  await type('BLPOP jobs 0');
  await button('Stop').waitFor();
  await server('RPUSH jobs first');
  await see('2) "first"', log);
  await type('SUBSCRIBE news');
  await see('1) "subscribe"', log);
  await server('PUBLISH news <u>today</u>');
  await see('3) "<u>today</u>"', log);
  await page.keyboard.press('Escape');
  await see('Stopped.', log);
  await type('GET greeting');
  await type('auth admin secret');
  await button('Run').waitFor();
  await page.keyboard.press('ArrowUp');
  assert.equal(await page.getByLabel('Command', { exact: true }).inputValue(), 'GET greeting');
  assert.doesNotMatch(await log.innerText(), /secret/i);
  await screenshot(page, 'console');
  await type('LRANGE wide 0 -1');
  await see('larger than the 8 MB', log);
});

test('the console runs no command of a transaction whose connection was lost', async () => {
  for (const line of ['CLIENT SETNAME console', 'MULTI']) await type(line);
  await button('Run').waitFor();
  await tab('Clients');
  await page.getByLabel('Filter').fill('console');
  await see('1 client');
  await page.getByRole('button', { name: 'Disconnect' }).click();
  await confirm();
  await see('0 clients');
  await page.getByLabel('Filter').fill('');
  await screenshot(page, 'clients');
  await tab('Console');
  await type('SET lost 1');
  await see('closed the connection', log);
  assert.equal(await server('EXISTS lost'), ':0');
});

test('the slow log, and the big and hot keys are listed', async () => {
  await server('CONFIG SET slowlog-log-slower-than 0', 'HGET user:1 <u>', 'HGETALL user:2', 'CONFIG SET slowlog-log-slower-than 1000000');
  await tab('Slow log');
  await see('HGET user:1 <u>');
  await screenshot(page, 'slow-log');
  await tab('Big and hot keys');
  await button('Measure').click();
  await see(/The largest of \d+ keys/);
  const [big, hot] = ['Big keys', 'Hot keys'].map(name => page.getByRole('region', { name }));
  assert.deepEqual((await big.locator('.key').allInnerTexts()).slice(0, 2), ['wide', 'long']);
  // The collection lasts until the test stops it, however slow the machine is.
  await page.route('**/exchange/**', route => route.continue({ postData: route.request().postData()?.replace(/(DURATION\s+)\S+\s+10/, '$1$$3\r\n999') }));
  await button('Watch').click();
  await see('Watching');
  await page.unrouteAll({ behavior: 'wait' });
  await server(...times(100, index => `HGETALL user:${index % 3}`), 'SMEMBERS tags');
  await button('tags', hot).waitFor();
  await button('Stop', hot).click();
  await see('in all databases');
  await screenshot(page, 'top-keys');
  await button('tags', hot).click();
  await see('green', value);
});

test('the key browser fits a phone', async () => {
  await search('');
  await see('1–100', keys);
  await page.emulateMedia({ colorScheme: 'dark' });
  await screenshot(page, 'keys-dark');
  await page.setViewportSize({ width: 360, height: 800 });
  await screenshot(page, 'keys-360');
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 360);
  await page.setViewportSize({ width: 1280, height: 800 });
  await page.emulateMedia({ colorScheme: 'light' });
});

test('the rights of the user apply, and its removal ends the session', async () => {
  await button('Log out').click();
  assert.equal(await page.locator('.key, #log').count(), 0);
  await logIn('reader', 'word');
  await search('greet*');
  await see('no access', keys);
  await button('greeting').click();
  await see('NOPERM', value);
  await open('user:1');
  await button('Delete key').click();
  await answer();
  await see('NOPERM', dialog);
  await page.keyboard.press('Escape');
  await server('ACL DELUSER reader');
  // The router may learn of it only with the first of these.
  while (!await page.getByLabel('Password').isVisible()) await button('Reload', value).click({ timeout: 1000 }).catch(() => {});
  assert.equal(await server('EXISTS user:1'), ':1');
});

test('a slot move is marked at the time that its source recorded', async () => {
  const [source, target] = [routerPort + 1, routerPort + 101];
  const id = (await ask(target, ['CLUSTER MYID'])).split(' ')[1];
  const start = Date.now();
  assert.equal(await ask(source, [`CLUSTER MIGRATESLOTS SLOTSRANGE 0 9 NODE ${id}`]), '+OK');
  await tab('Overview');
  await see('10 slots moved from shard1 to shard2');
  const { moves: [move], samples } = await (await fetch(`${pageUrl}history`)).json();
  assert.ok(move.time_ms >= start);
  assert.match(await ask(source, ['CLUSTER GETSLOTMIGRATIONS']), new RegExp(`last_update_time :${Math.floor(move.time_ms / 1000)} `));
  assert.ok(samples.some(sample => sample.memory_bytes > 0));
  await screenshot(page, 'real-history');
});

test('random bytes survive labels, escapes and the command line, and random replies any segmentation', async () => {
  assert.deepEqual(await page.evaluate(async () => {
    const { escape, fromLabel, label, splitWords, unescape } = await import('./page/bytes.js');
    const { ReplyParser } = await import('./page/resp.js');
    let seed = 78;
    const random = limit => (seed = seed * 48_271 % 2_147_483_647) % limit;
    const some = (limit, item) => Array.from({ length: random(limit) }, item);
    const parts = ['a', ' ', '"', "'", '\\', 'x41', '\r\n', '\0', '\xff', '\xc3\xa9', '\xe2\x80\xae', '\xef\xbb\xbf', '\xc2\xa0'];
    const bytes = () => some(6, () => parts[random(parts.length)]).join('');
    const reply = depth => [
      () => ({ type: '$', value: bytes() }), () => ({ type: ':', value: `${random(99)}` }), () => ({ type: '$', value: null }),
      () => ({ type: '*', value: some(4, () => reply(depth + 1)) }),
    ][random(depth < 4 ? 4 : 3)]();
    const write = ({ type, value: v }) => (random(9) === 0 ? '|1\r\n+a\r\n:1\r\n' : '') + type
      + (v === null ? '-1\r\n' : type === ':' ? `${v}\r\n` : `${v.length}\r\n${type === '$' ? `${v}\r\n` : v.map(write).join('')}`);
    const failures = [];
    for (let round = 0; round < 2000; round++) {
      const [one, replies, parser] = [bytes(), some(4, () => reply(0)), new ReplyParser()];
      const parsed = (replies.map(write).join('').match(new RegExp(`[^]{1,${1 + random(9)}}`, 'g')) ?? []).flatMap(part => parser.feed(part));
      if ([unescape(escape(one)), fromLabel(label(one)), splitWords(` GET "${escape(one)}" `)[1]].some(back => back !== one)) failures.push(one);
      if (JSON.stringify(parsed) !== JSON.stringify(replies)) failures.push(replies);
    }
    return failures;
  }), []);
});
