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

/** Debian's Chromium, with background network requests disabled. */
export function openBrowser(): Promise<Browser> {
  return chromium.launch({
    executablePath: process.env.OPSBRO_CHROMIUM ?? '/usr/bin/chromium',
    args: [
      '--no-sandbox',
      '--disable-gpu',
      '--disable-quic',
      '--no-first-run',
      '--disable-background-networking',
      '--disable-component-update',
      '--disable-sync',
      `--disable-features=${DISABLED_FEATURES.join(',')}`,
    ],
  });
}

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
  const context = await browser.newContext(options);
  // This detects a hang. Beside the other suites, a page can take longer than the default 30 s.
  context.setDefaultNavigationTimeout(120_000);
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

const axeFile = createRequire(import.meta.url).resolve('axe-core/axe.min.js');

interface AxeResult {
  readonly violations: readonly {
    readonly id: string;
    readonly impact: string;
    readonly nodes: readonly { readonly html: string; readonly failureSummary: string }[];
  }[];
}

/** Serious and critical axe violations, one per line. */
export async function seriousFaults(page: Page): Promise<string[]> {
  // Injected through the DevTools protocol, which is not subject to the CSP.
  await page.evaluate(
    await import('node:fs').then(({ readFileSync }) => readFileSync(axeFile, 'utf8')),
  );
  const { violations } = await page.evaluate<AxeResult>('axe.run()');
  return violations
    .filter(({ impact }) => impact === 'serious' || impact === 'critical')
    .flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html.slice(0, 160)}`));
}

/** Horizontal overflow in pixels; 0 if there is none. */
export function overflowPx(page: Page): Promise<number> {
  return page.evaluate(() => document.documentElement.scrollWidth - window.innerWidth);
}
