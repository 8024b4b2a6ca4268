// Starts Chromium. The first argument is its path, and the second is the URL of a node's status page.
// With PAGE_SCREENSHOTS=DIRECTORY the tests save screenshots there.
import { join } from 'node:path';
import { chromium } from 'playwright-core';

const [executablePath, url] = process.argv.slice(2);
const screenshots = process.env.PAGE_SCREENSHOTS;

export const pageUrl = url;
export const takesScreenshots = Boolean(screenshots);
export const browser = await chromium.launch({ executablePath, args: ['--disable-gpu', '--disable-quic'] });

/** A tab, and the list that collects its exceptions and violations of the content security policy. */
export async function newTab() {
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 }, permissions: ['clipboard-read', 'clipboard-write'] });
  const errors = [];
  page.setDefaultTimeout(90_000);
  page.on('pageerror', error => errors.push(error.message));
  page.on('console', message => message.text().includes('Content Security Policy') && errors.push(message.text()));
  return { page, errors };
}

export async function screenshot(page, name) {
  if (takesScreenshots) await page.screenshot({ path: join(screenshots, `${name}.png`), fullPage: true });
}
