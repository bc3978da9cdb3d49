import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { type Browser, type BrowserContextOptions, chromium, type Page } from 'playwright-core';

const DISABLED_FEATURES = [
  // Every new window would render these hidden pages, which triples its CPU cost.
  'WebUIOmniboxPopup,WebUIOmniboxAimPopup,WebUIOmniboxFullPopup,InitialWebUI,PreloadTopChromeWebUI',
  // The flag replaces Playwright's own list, which prevents background requests and races.
  'AimEnabled,LensOverlay,MediaRouter,NetworkTimeServiceQuerying,OptimizationHints',
  'PreconnectToSearch,HttpsUpgrades,HttpsFirstBalancedModeAutoEnable,PaintHolding',
  'AvoidUnnecessaryBeforeUnloadCheckSync,AvoidCorsURLLoaderRestartOnRedirect',
  'DestroyProfileOnBrowserClose,ThirdPartyStoragePartitioning',
];

/** These save CPU time in tests. Benchmarks measure the browser as users run it. */
const TEST_FLAGS = [
  '--js-flags=--no-maglev --no-turbofan --single-threaded-gc',
  '--in-process-gpu',
  '--enable-features=NetworkServiceInProcess2',
  '--disable-software-rasterizer',
];

/** The same engine without the browser's own windows, which is Playwright's default too. */
const SHELL = '/usr/bin/chromium-headless-shell';
export const CHROMIUM =
  process.env.OPSBRO_CHROMIUM ?? (existsSync(SHELL) ? SHELL : '/usr/bin/chromium');

/** Debian's Chromium, with background network requests disabled. */
export function openBrowser(): Promise<Browser> {
  return chromium.launch({
    executablePath: CHROMIUM,
    args: [
      '--no-sandbox',
      '--disable-gpu',
      '--disable-quic',
      '--no-first-run',
      '--disable-background-networking',
      '--disable-component-update',
      '--disable-sync',
      `--disable-features=${DISABLED_FEATURES.join(',')}`,
      ...(process.env.VITEST ? TEST_FLAGS : []),
    ],
  });
}

/** Detects a hang. Beside the other suites, a step can take longer than Playwright's 30 s. */
export const WAIT_MS_MAX = 120_000;

export interface WatchedPage {
  readonly page: Page;
  /** Script errors, CSP violations and third-party requests. */
  readonly faults: string[];
}

/** Opens a page that records errors and policy violations. */
export async function openPage(
  browser: Browser,
  url: string,
  options: BrowserContextOptions = {},
): Promise<WatchedPage> {
  // Without a GPU, drawing animations takes a large part of a test's CPU time.
  const context = await browser.newContext({ reducedMotion: 'reduce', ...options });
  context.setDefaultTimeout(WAIT_MS_MAX);
  const page = await context.newPage();
  const faults: string[] = [];
  page.on('pageerror', (error) => faults.push(`error: ${error.message}`));
  page.on('console', (message) => {
    if (message.type() === 'error')
      faults.push(`console: ${message.text()} at ${message.location().url}`);
  });
  page.on('request', (request) => {
    const foreign = !request.url().startsWith(url) && !/^(data|blob):/.test(request.url());
    if (foreign) faults.push(`request to ${request.url()}`);
  });
  return { page, faults };
}

/** Waits until the page handles input. Next adds this element in an effect of its root. */
export function hydrated(page: Page): Promise<void> {
  return page.locator('next-route-announcer').first().waitFor({ state: 'attached' });
}

/** Loads a page and waits until it handles input. */
export async function load(page: Page, url: string): Promise<void> {
  await page.goto(url);
  await hydrated(page);
}

/**
 * Follows a path as a link does, which costs much less than loading a document. The current page,
 * or one outside the app, is loaded again so that it starts without state.
 */
export async function navigate(page: Page, url: string): Promise<void> {
  const { pathname } = new URL(url);
  const hasRouter = await page.evaluate<boolean>('window.next?.router !== undefined');
  if (!hasRouter || new URL(page.url()).pathname === pathname) return load(page, url);
  await hydrated(page);
  await page.evaluate(`window.next.router.push(${JSON.stringify(url)})`);
  await page.waitForURL((now) => now.pathname === pathname);
}

/** Waits for transitions and finite animations, which affect contrast and positions. */
export async function animationsFinished(page: Page): Promise<void> {
  await page.evaluate(`(async () => {
    await new Promise((resolve) => requestAnimationFrame(resolve));
    const finite = document.getAnimations()
      .filter(({ effect }) => effect.getComputedTiming().endTime !== Infinity);
    // An animation in content that is not rendered may never finish.
    const limit = new Promise((resolve) => setTimeout(resolve, 5000));
    await Promise.race([Promise.allSettled(finite.map(({ finished }) => finished)), limit]);
  })()`);
}

const axeFile = createRequire(import.meta.url).resolve('axe-core/axe.min.js');

/** The DevTools protocol is not subject to the CSP, and lets V8 reuse the compiled script. */
async function injectAxe(page: Page): Promise<void> {
  const debug = await page.context().newCDPSession(page);
  await debug.send('Runtime.evaluate', {
    expression: `${readFileSync(axeFile, 'utf8')}\n;undefined`,
  });
  await debug.detach();
}

/** Skips the rules whose violations are never serious. The public rule list omits the impact. */
const AXE_RUN = `axe.run({
  reporter: 'no-passes',
  rules: Object.fromEntries(axe._audit.rules
    .filter(({ impact }) => impact === 'minor' || impact === 'moderate')
    .map(({ id }) => [id, { enabled: false }])),
})`;

const axeRunOnly = (rules: readonly string[]) =>
  `axe.run(${JSON.stringify({ reporter: 'no-passes', runOnly: rules })})`;

/**
 * Contrast is by far the most expensive rule, and the rows of a list repeat their styles. This
 * limits the next run to one element of each combination of font, colour and backgrounds.
 */
const SKIP_REPEATED_STYLES = `{
  const rule = axe._audit.getRule('color-contrast');
  rule.matchesAny ??= rule.matches;
  const backdrops = new Map();
  const backdropOf = (element) => {
    if (element === null) return '';
    if (!backdrops.has(element)) {
      const { background, opacity } = getComputedStyle(element);
      const own = [element.getAttribute('class'), background, opacity];
      backdrops.set(element, backdropOf(element.parentElement) + own);
    }
    return backdrops.get(element);
  };
  const seen = new Set();
  rule.matches = (element, ...rest) => {
    const { color, fontSize, fontWeight } = getComputedStyle(element);
    const key = [element.checkVisibility(), color, fontSize, fontWeight, backdropOf(element)].join();
    if (seen.has(key) || !rule.matchesAny(element, ...rest)) return false;
    seen.add(key);
    return true;
  };
  undefined;
}`;

interface AxeResult {
  readonly violations: readonly {
    readonly id: string;
    readonly impact: string;
    readonly nodes: readonly { readonly html: string }[];
  }[];
}

/**
 * Serious and critical axe violations, one per line.
 * @param rules default: all
 */
export async function seriousFaults(page: Page, rules?: readonly string[]): Promise<string[]> {
  if (await page.evaluate<boolean>('window.axe?.run === undefined')) await injectAxe(page);
  await animationsFinished(page);
  await page.evaluate(SKIP_REPEATED_STYLES);
  const { violations } = await page.evaluate<AxeResult>(rules ? axeRunOnly(rules) : AXE_RUN);
  return violations
    .filter(({ impact }) => impact === 'serious' || impact === 'critical')
    .flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html.slice(0, 160)}`));
}

/** Horizontal overflow in pixels; 0 if there is none. */
export function overflowPx(page: Page): Promise<number> {
  return page.evaluate(() => document.documentElement.scrollWidth - window.innerWidth);
}
