// Watches the status page of a real cluster. After each line that this script prints, the C# test causes the next failure.
import assert from 'node:assert/strict';
import { browser, newTab, pageUrl, screenshot } from './browser.mjs';

const { page, errors } = await newTab();

async function expectVerdict(verdict, ...selectors) {
  await page.locator(`main:has(h1:text-is("${verdict}"))${selectors.map(selector => `:has(${selector})`).join('')}`).waitFor();
  assert.doesNotMatch(await page.locator('main').innerText(), /null|undefined|NaN|Infinity/);
  await screenshot(page, `real-${verdict.toLowerCase().replace(' ', '-')}`);
  console.log(`saw ${verdict}`);
}

try {
  await page.goto(pageUrl);
  await expectVerdict('Healthy', '#details tr:nth-child(3)', '#sentinels li:nth-child(3)', '#zones', '#process');
  await expectVerdict('Degraded', '.problem .degraded', '#details .down', '.timeline i', '#events');
  await expectVerdict('No answer');
  assert.deepEqual(errors, []);
} catch (error) {
  console.log(await page.locator('main').innerText());
  throw error;
} finally {
  await browser.close();
}
