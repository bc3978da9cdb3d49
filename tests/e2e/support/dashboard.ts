import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { load, openPage, type WatchedPage } from './browser';
import type { Launched } from './launched';
import { keepWindow } from './visitor';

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

type NewServer = Pick<Launched, 'url' | 'setUpLink' | 'startSeconds'>;

/** Creates the first account in a window of its own. */
export async function makeFirstAccount(
  browser: Browser,
  launched: NewServer,
  stepMsMax?: number,
): Promise<FirstVisit> {
  const opened = await openPage(browser, launched.url);
  if (stepMsMax !== undefined) opened.page.setDefaultTimeout(stepMsMax);
  const first = await followSetUpLink(opened, launched);
  await opened.page.context().close();
  return first;
}

/** Creates the first account, and keeps the window for `revisit`. */
export async function signUp(browser: Browser, launched: NewServer): Promise<FirstVisit> {
  const opened = await openPage(browser, launched.url);
  keepWindow(browser, opened);
  return followSetUpLink(opened, launched);
}

/** Follows the setup link as a user would: three fields, then the overview. */
async function followSetUpLink(
  { page, faults }: WatchedPage,
  launched: NewServer,
): Promise<FirstVisit> {
  if (launched.setUpLink === undefined) throw new Error('the launcher printed no set-up link');
  const launchedMs = performance.now() - launched.startSeconds * 1_000;
  await load(page, launched.setUpLink);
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
  return { session, firstMetricSeconds, faults: [...faults] };
}
