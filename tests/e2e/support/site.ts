import type { Browser } from 'playwright-core';
import { afterAll, beforeAll } from 'vitest';
import { openBrowser } from './browser';
import type { Launched } from './launched';

/** The server and browser that a test file shares with the modules it imports from `parts`. */
interface Site {
  readonly launched: Launched;
  readonly browser: Browser;
  /** A file with the admin's cookies. After five minutes, a sensitive action needs the password. */
  readonly session: string;
  /** The local agent; empty if there is none. */
  readonly nodeId: string;
  /** Stops the server and the agent, and starts them at the same address. */
  readonly restart?: () => Promise<void>;
}

let site: Site | undefined;

/**
 * Registers the hooks that start and stop the file's site.
 * @param prepare creates the admin
 */
export function setUpSite(
  start: () => Promise<Launched>,
  prepare: (launched: Launched, browser: Browser) => Promise<Omit<Site, 'launched' | 'browser'>>,
): void {
  let launched: Launched | undefined;
  let browser: Browser | undefined;
  beforeAll(async () => {
    browser = await openBrowser();
    launched = await start();
    site = { launched, browser, ...(await prepare(launched, browser)) };
  });
  afterAll(async () => {
    site = undefined;
    await browser?.close();
    await launched?.[Symbol.asyncDispose]();
  });
}

export function currentSite(): Site {
  if (site === undefined) throw new Error('No site is running. Call setUpSite in the test file.');
  return site;
}
