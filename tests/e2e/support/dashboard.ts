import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { openPage } from './browser';
import type { Launched } from './launched';

export const ada = {
  name: 'Ada Lovelace',
  email: 'ada@example.org',
  password: 'correct horse battery',
};

export interface FirstVisit {
  /** A file with the cookies of the account that was made. */
  readonly session: string;
  /** Time from launch until the page shows a metric of this host. */
  readonly firstMetricSeconds: number;
  readonly faults: readonly string[];
}

/** Follows the setup link as a user would: three fields, then the node page. */
export async function makeFirstAccount(
  browser: Browser,
  launched: Pick<Launched, 'url' | 'setUpLink' | 'startSeconds'>,
  stepMsMax?: number,
): Promise<FirstVisit> {
  if (launched.setUpLink === undefined) throw new Error('the launcher printed no set-up link');
  const launchedMs = performance.now() - launched.startSeconds * 1_000;
  const { page, faults } = await openPage(browser, launched.url);
  if (stepMsMax !== undefined) page.setDefaultTimeout(stepMsMax);
  await page.goto(launched.setUpLink);
  await page.getByLabel('Name').fill(ada.name);
  await page.getByLabel('Email').fill(ada.email);
  await page.getByLabel('Password', { exact: true }).fill(ada.password);
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { name: 'Overview' }).waitFor();
  await page
    .getByText(/\d %|\d%/)
    .first()
    .waitFor();
  const firstMetricSeconds = (performance.now() - launchedMs) / 1_000;
  const session = join(mkdtempSync(join(tmpdir(), 'opsbro-e2e-session-')), 'state.json');
  await page.context().storageState({ path: session });
  await page.context().close();
  return { session, firstMetricSeconds, faults };
}
