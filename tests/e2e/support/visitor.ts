import type { Browser, Locator, Page } from 'playwright-core';
import {
  load,
  navigate,
  openPage,
  overflowPx,
  seriousFaults,
  WAIT_MS_MAX,
  type WatchedPage,
} from './browser';
import type { Launched } from './launched';

export const wide = { width: 1440, height: 900 };
export const phone = { width: 375, height: 812 };

interface Look {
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
  await load(opened.page, `${launched.url}${path}`);
  return opened;
}

const keptWindows = new WeakMap<Browser, WatchedPage>();

/** Makes a signed-in window the one that `revisit` uses. */
export function keepWindow(browser: Browser, opened: WatchedPage): void {
  keptWindows.set(browser, opened);
}

/** Scripts cannot see the session cookie, so it remains. */
const CLEAR_PREFERENCES = `{
  localStorage.clear();
  sessionStorage.clear();
  for (const cookie of document.cookie.split('; ').filter(Boolean))
    document.cookie = cookie + '; path=/; max-age=0';
}`;

/**
 * Like `visit`, but replaces the page in one window that stays open until the browser closes. This
 * saves a renderer process, and downloading and compiling the scripts. Preferences and faults are
 * reset; routes and listeners are not.
 */
export async function revisit(
  visitor: Visitor,
  path: string,
  look: Look = {},
): Promise<WatchedPage> {
  const kept = keptWindows.get(visitor.browser);
  if (kept === undefined || !(await reset(kept.page, look))) {
    await kept?.page.context().close();
    const opened = await visit(visitor, path, look);
    keepWindow(visitor.browser, opened);
    return opened;
  }
  kept.page.once('framenavigated', () => kept.faults.splice(0));
  await load(kept.page, `${visitor.launched.url}${path}`);
  return kept;
}

/** Like `revisit`, but navigates inside the app, which keeps its preferences and cached data. */
export async function goTo(visitor: Visitor, path: string): Promise<WatchedPage> {
  const kept = keptWindows.get(visitor.browser);
  if (kept === undefined) return revisit(visitor, path);
  await kept.page.setViewportSize(wide);
  await kept.page.emulateMedia({ colorScheme: 'light', media: null });
  kept.faults.splice(0);
  await navigate(kept.page, `${visitor.launched.url}${path}`);
  return kept;
}

/** @returns false if the window is unusable, for example after a failed navigation */
async function reset(
  page: Page,
  { viewport = wide, colorScheme = 'light' }: Look,
): Promise<boolean> {
  try {
    await page.evaluate(CLEAR_PREFERENCES);
    await page.mouse.move(0, 0);
    await page.setViewportSize(viewport);
    await page.emulateMedia({ colorScheme, media: null });
    return true;
  } catch {
    return false;
  }
}

/** Closes all windows, because a live page uses CPU for as long as it is open. */
export async function closeWindows(browser: Browser): Promise<void> {
  keptWindows.delete(browser);
  await Promise.all(browser.contexts().map((context) => context.close()));
}

const POLL_MS = 500;

/** Polls until the condition holds. A failure includes the last value. */
export async function until<Value>(
  read: () => Promise<Value>,
  right: (value: Value) => boolean,
  pauseMs = POLL_MS,
) {
  const deadlineMs = performance.now() + WAIT_MS_MAX;
  let last = await read();
  while (!right(last)) {
    if (performance.now() > deadlineMs) throw new Error(`still ${JSON.stringify(last)}`);
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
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

/** The axe rules whose result depends on colours, or on what a narrow screen hides or scrolls. */
const LOOK_RULES = ['color-contrast', 'button-name', 'link-name', 'scrollable-region-focusable'];

/** Each width and colour scheme once, since overflow does not depend on colours. */
const LOOKS = [
  { name: 'wide and light', viewport: wide, colorScheme: 'light', rules: undefined },
  { name: '375 pixels and dark', viewport: phone, colorScheme: 'dark', rules: LOOK_RULES },
] as const;

/** Time for a page to load its data and to react to a new width. */
const SETTLED_MS = 400;
/** Charts shrink some frames after the window, which takes longer under load. */
const OVERFLOW_POLLS = 20;

/** Accessibility violations and overflow of an open page, each with its width and colour scheme. */
export async function faultsInEveryLook(page: Page): Promise<string[]> {
  const found: string[] = [];
  for (const { name, viewport, colorScheme, rules } of LOOKS) {
    await page.setViewportSize(viewport);
    await page.emulateMedia({ colorScheme });
    await page.waitForTimeout(SETTLED_MS);
    for (let polls = 0; polls < OVERFLOW_POLLS && (await overflowPx(page)) > 0; polls++)
      await page.waitForTimeout(POLL_MS);
    const overflow = await overflowPx(page);
    const all = await seriousFaults(page, rules);
    if (overflow > 0) all.push(`${overflow} px too wide`);
    found.push(...all.map((fault) => `${name}: ${fault}`));
  }
  return found;
}
