import type { Browser, Locator, Page } from 'playwright-core';
import { openPage, overflowPx, seriousFaults, type WatchedPage } from './browser';
import type { Launched } from './launched';

export const wide = { width: 1440, height: 900 };
export const phone = { width: 375, height: 812 };

export interface Look {
  readonly viewport?: typeof wide;
  readonly colorScheme?: 'light' | 'dark';
}

interface Visitor {
  readonly browser: Browser;
  readonly launched: Pick<Launched, 'url'>;
  /** File with the session cookies. */
  readonly session: string;
}

/** Opens a page of the dashboard in a window of its own. */
export async function visit(
  { browser, launched, session }: Visitor,
  path: string,
  { viewport = wide, colorScheme = 'light' }: Look = {},
): Promise<WatchedPage> {
  const opened = await openPage(browser, launched.url, {
    storageState: session,
    viewport,
    colorScheme,
  });
  await opened.page.goto(`${launched.url}${path}`);
  return opened;
}

const POLL_MS = 200;
const WAIT_MS_MAX = 60_000;

/** Polls until the condition holds. A failure includes the last value. */
export async function until<Value>(read: () => Promise<Value>, right: (value: Value) => boolean) {
  const deadlineMs = performance.now() + WAIT_MS_MAX;
  let last = await read();
  while (!right(last)) {
    if (performance.now() > deadlineMs) throw new Error(`still ${JSON.stringify(last)}`);
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    last = await read();
  }
  return last;
}

/** Uses the keyboard shortcut, which works only after hydration. */
export async function openPalette(page: Page): Promise<void> {
  await until(
    async () => {
      await page.keyboard.press('Control+k');
      const field = page.getByRole('dialog').getByRole('combobox');
      return field.waitFor({ timeout: 2_000 }).then(
        () => true,
        () => false,
      );
    },
    (isOpen) => isOpen,
  );
}

/** Repeats a click that came before hydration. */
export async function open(control: Locator, result: Locator): Promise<void> {
  await until(async () => {
    if (!(await result.isVisible())) await control.click({ timeout: 5_000 }).catch(() => undefined);
    return result.isVisible();
  }, Boolean);
}

/** The page fits a phone and has no serious accessibility violations. */
export async function expectAccessible(page: Page): Promise<void> {
  const size = page.viewportSize();
  await page.setViewportSize(phone);
  await until(
    () => overflowPx(page),
    (px) => px <= 0,
  );
  await until(
    () => seriousFaults(page),
    (found) => found.length === 0,
  );
  if (size !== null) await page.setViewportSize(size);
}
