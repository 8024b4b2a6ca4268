// A real node serves the page's files. The test answers the requests for the status, and drives the page's clock.
import assert from 'node:assert/strict';
import { after, afterEach, test } from 'node:test';
import { browser, newTab, pageUrl, screenshot, takesScreenshots } from './browser.mjs';
import { degraded, down, healthy, machineDown } from './fixtures.mjs';

const { page, errors } = await newTab();
let answer;
let answers = 0;

await page.route('**/status', route => answer(route));
await page.clock.install({ time: 0 });
await page.clock.pauseAt(Date.now());
after(() => browser.close());
afterEach(() => assert.deepEqual(errors.splice(0), []));

const text = selector => page.locator(selector).innerText();
const count = selector => page.locator(selector).count();
const tick = () => page.clock.runFor(1000);

/** Makes the page request a status, and waits until the page shows it. */
async function show(status, ask = tick) {
  const version = `1.0.${++answers}`;
  answer = route => route.fulfill({ json: { ...status, version } });
  await ask();
  await page.locator('#masthead').getByText(version, { exact: true }).waitFor();
}

const open = (status, url = pageUrl) => show(status, () => page.goto(url));

const hasGreen = () => page.locator('.mark').evaluateAll(marks => marks.some(mark => {
  const [red, green, blue] = getComputedStyle(mark).fill.match(/\d+/g).map(Number);
  return green > red && green > blue;
}));

async function fillGraphs(status) {
  for (let second = 0; second < 30; second++) {
    const wave = (field, pace) => ({ [field]: status.totals[field] * (1 + Math.sin(second * pace) / 9 + Math.sin(second / 5) / 5) });
    await show({ ...status, totals: { ...status.totals, ...wave('requests_per_second', .9), ...wave('latency_us', 2) } });
  }
}

for (const [name, status] of Object.entries({ '1-shard': healthy(1), '3-shards': degraded(3), '100-shards': down(), '7-machines': machineDown() })) {
  test(`the page of ${name} has the server's verdict, and fits a phone and a desktop`, async () => {
    await open(status);
    assert.equal((await text('h1')).toLowerCase(), status.health);
    assert.equal(await count('.segment'), status.shards.length);
    assert.doesNotMatch(await text('main'), /null|undefined|NaN|false|Infinity/);
    if (takesScreenshots) await fillGraphs(status);
    for (const [width, colorScheme] of [[360, 'light'], [800, 'dark'], [1280, 'light']]) {
      await page.setViewportSize({ width, height: 800 });
      await page.emulateMedia({ colorScheme });
      await screenshot(page, `${name}-${width}-${colorScheme}`);
      assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), width);
    }
  });
}

test('a cluster of machines lists them, and neither sentinels nor the ports of data nodes', async () => {
  await open(machineDown());
  assert.equal(await count('#machines tbody tr'), 7);
  assert.match(await text('#machines'), /6 of 7 answer[^]*10\.0\.0\.16\s+down\s+replica of shard2/);
  assert.doesNotMatch(await text('main'), /sentinel|node|:6380/i);
});

test('a hundred shards fit on one screen, and the worst shard and problem come first', async () => {
  await open(down());
  assert.ok(await page.locator('#tiles').evaluate(tiles => tiles.scrollHeight < 600));
  assert.equal(await text('#details h3'), 'shard58');
  assert.equal(await page.getByRole('radio', { name: 'down shard58 –' }).count(), 1);
  assert.match(await text('.problem:first-child'), /shard58 has no master/);
  assert.equal(await count('.problem'), 4);
  await page.getByText('Show all 6 problems').click();
  await page.getByText('Show shard82').click();
  await page.getByRole('radio', { name: 'Keys' }).check();
  await show(down());
  assert.equal(await count('.problem'), 6);
  assert.match(await text('.tile:has(:checked)'), /shard82\s+2.45M/);
});

test('moves and timelines are shown, and repeated failed elections are one line', async () => {
  await show(down());
  assert.match(await text('#slots li'), /Moving from shard1 to shard3 · 34 slots: 129–162/);
  assert.equal(await count('.bar .moving'), 1);
  assert.match(await text('#failovers li:first-child'), /The election had no winner, 37 times/);
  assert.match(await text('#failovers li:last-child'), /Writable after 304 ms.*detected 210 ms\s+agreed 12 ms\s+elected 29 ms/s);
});

test('the keyboard selects a shard, and a refresh keeps it, the focus, selected text and what is on the screen', async () => {
  await show(healthy(100));
  await page.locator('[value=shard70]').press('ArrowRight');
  await page.locator('#details th .address').first().evaluate(address => {
    getSelection().selectAllChildren(address);
    scrollTo(0, 500);
  });
  const top = async () => (await page.locator('#tiles').boundingBox()).y;
  const before = await top();

  await show({ ...down(), moves: [] });
  assert.equal(await text('#details h3'), 'shard71');
  assert.equal(await page.evaluate(() => document.activeElement.value), 'shard71');
  assert.equal(await page.evaluate(() => `${getSelection()}`), down().shards[70].nodes[0].address);
  assert.ok(Math.abs(await top() - before) < 2);

  await show(down(), () => page.reload());
  assert.equal(await text('#details h3'), 'shard71');
  await show(degraded(3));
  assert.equal(await text('#details h3'), 'shard2');
});

test('a command is copied, also where the browser offers no clipboard', async () => {
  const status = degraded(3);
  const clipboard = await page.evaluateHandle(() => navigator.clipboard);
  for (const command of ['akkakv status "a  b"', 'akkakv status c\nakkakv status d']) {
    status.problems[0].command = command;
    await show(status);
    await page.locator('main').getByRole('button', { name: 'Copy' }).press('Enter');
    await page.getByText('Copied').waitFor();
    assert.equal(await clipboard.evaluate(board => board.readText()), command);
    await page.evaluate(() => Object.defineProperty(navigator, 'clipboard', { value: undefined }));
  }
});

test('names stay text', async () => {
  const name = '<u>"a" & b</u>';
  await show(JSON.parse(JSON.stringify(degraded(3)), (_, value) => (typeof value === 'string' ? value.replace(/shard2|checkout|eu-/g, name) : value)));
  assert.equal(await count('u'), 0);
  assert.equal(await text('.tile.degraded b'), name);
});

for (const [failure, reason, reply] of [
  ['is gone', 'cannot be reached', route => route.abort()],
  ['hangs', 'did not answer within 5 seconds', () => page.clock.runFor(5000)],
  ['answers with an error', 'HTTP 503', route => route.fulfill({ status: 503, json: healthy(3) })],
  ['sends half a document', 'not a status', route => route.fulfill({ json: { health: 'healthy' } })],
]) {
  test(`nothing is green while the node ${failure}`, async () => {
    await show(healthy(3));
    assert.ok(await hasGreen());
    const asked = new Promise(resolve => { answer = resolve; });
    await tick();
    await reply(await asked);
    await page.getByText(reason).waitFor();
    assert.match(await page.title(), /^No answer/);
    assert.ok(!await hasGreen());
    await screenshot(page, 'no-answer');
  });
}

test('nothing is green when a paused tab comes back, and the graphs have a gap', async () => {
  await open(healthy(1));
  await page.clock.setSystemTime(await page.evaluate(() => Date.now()) + 60_000);
  await page.evaluate(() => document.dispatchEvent(new Event('visibilitychange')));
  assert.ok(!await hasGreen());
  await show(healthy(1));
  assert.equal((await page.locator('.line').first().getAttribute('d')).match(/M/g).length, 2);
});

test('without the setting, the tabs for data say how to turn them on', async () => {
  await open(healthy(1));
  await page.getByRole('link', { name: 'Keys', exact: true }).click();
  await page.getByText('akkakv.http.data = on').waitFor();
  assert.equal(await count('[type=password]'), 0);
  await page.getByRole('link', { name: 'Overview' }).click();
});

test('the hour has gaps where samples are missing, and marks at the times of failovers and moves', async () => {
  const status = down();
  const failover = status.failovers.find(one => one.outcome === 'switched');
  const samples = Array.from({ length: 360 }, (_, index) => {
    const load = 2 + Math.sin(index / 40) + Math.sin(index) / 9;
    const latencies = { p50_us: 90 * load, p99_us: index === 270 ? 3e5 : 400 * load, p999_us: index === 270 ? 6e5 : 2000 * load };
    return { time_ms: status.time_ms - 10_000 * (359 - index), requests_per_second: 2e4 * load, memory_bytes: 1e9 + 4e6 * index, ...latencies };
  }).filter((_, index) => index < 100 || index > 110);
  const moves = [{ time_ms: status.time_ms - 1_800_000, from: 'shard1', to: 'shard3', slots: 34 }];
  const facts = { clients: { scheme: 'redis', host: '', port: 6379 }, data_obstacle: null, has_history: true };
  await page.route('**/about', route => route.fulfill({ json: facts }));
  await page.route('**/history', route => route.fulfill({ json: { interval_ms: 10_000, is_router_latency: true, samples, moves } }));
  await open({ ...status, failovers: [{ ...failover, ago_ms: 900_000 }] }, `${pageUrl}?hour`);
  await page.getByRole('heading', { name: 'Last hour' }).waitFor();
  assert.equal(await text('#clients-address code'), 'redis://127.0.0.1:6379');
  assert.equal(await page.locator('.plot .failover').first().evaluate(mark => mark.style.left), '75%');
  assert.equal(await page.locator('.plot .move').first().evaluate(mark => mark.style.left), '50%');
  assert.equal((await page.locator('.series').first().getAttribute('d')).match(/M/g).length, 2);
  await screenshot(page, 'hour');
  await page.getByRole('slider').press('Home');
  assert.match(await page.getByRole('group', { name: 'Memory' }).innerText(), /954 MB/);
});

test('the page works below the path of a proxy, and before there is a shard', async () => {
  const proxy = `${pageUrl}proxy/`;
  page.on('request', request => request.url().startsWith(proxy) || errors.push(request.url()));
  await page.route(`${proxy}**`, route => {
    const url = route.request().url();
    return url.endsWith('status') ? route.fallback() : route.continue({ url: url.replace(proxy, pageUrl) });
  });
  await open({ ...healthy(0), health: 'down' }, proxy);
  assert.equal(await text('h1'), 'Down');
});
