/**
 * Load time in Chromium of one-year charts for a hundred nodes with full history, from clicking
 * "365d" or opening the URL to the last chart. The same pages with one month show the page
 * overhead.
 *
 *     npm run bench -- year [nodes]
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import { systemClock } from '@/common/node/system-clock';
import { openDatabase } from '@/server/db/open-database';
import { openBrowser } from '../e2e/support/browser';
import { QuietLog } from '../support/quiet-log';
import { type BenchServer, startBenchServer } from './bench-server';
import { clientOf, cookiesOf, firstAccount } from './first-account';
import { metricOf } from './fleet/fleet-values';
import { percentile } from './percentile';
import { seedFleet } from './seed-fleet';
import { seedYear } from './seed-year';

const nodes = Number(process.argv[2] ?? 100);
const RUNS = 7;
const CHARTS = 10;
/** Simulated think time between charts. */
const LOOK_MS = 700;

async function main(): Promise<void> {
  const work = mkdtempSync(join(tmpdir(), 'opsbro-bench-year-'));
  const server = await startBenchServer(work);
  try {
    const cookie = await firstAccount(server);
    await server.stop();
    await seed(join(work, 'server', 'pg'));
    await server.start();
    const client = await clientOf(server, cookie);
    await client.dashboards.save.mutate({ name: 'year', text: dashboardText() });
    await measure(server, cookie);
  } finally {
    await server.stop();
    rmSync(work, { recursive: true, force: true });
  }
}

async function seed(directory: string): Promise<void> {
  const log = new QuietLog();
  const limits = { statementLimitMs: 600_000 };
  const database = await openDatabase({ directory, clock: systemClock, log, ...limits });
  try {
    const nowMs = systemClock.wallMs();
    await seedFleet(database, { nodes, checks: 10 }, nowMs);
    const hours = await seedYear(database, nowMs);
    const { rows } = await database.query<{ bytes: number }>(
      `SELECT pg_total_relation_size('"SampleWeek"')::float8 AS bytes`,
    );
    const bytes = rows[0]?.bytes ?? 0;
    console.info(
      `${hours} hours of series in ${Math.round(bytes / 1e6)} MB: ${(bytes / hours).toFixed(1)} bytes each`,
    );
  } finally {
    await database.close();
  }
}

function dashboardText(): string {
  const panels = Array.from(
    { length: CHARTS },
    (_, slot) => `  - title: Metric ${slot}\n    series: [{ metric: ${metricOf(slot)} }]\n`,
  );
  return `title: A year\npanels:\n${panels.join('')}`;
}

async function measure({ url }: BenchServer, cookie: string): Promise<void> {
  const explore = (target: string) => `/dashboards/explore?t=${target}`;
  const pages: Readonly<Record<string, (run: number) => string>> = {
    [`a metric of all ${nodes} nodes`]: (run) => explore(`*.${metricOf(run)}`),
    'its average over them': (run) => explore(`averageSeries(*.${metricOf(run + 2 * RUNS)})`),
    [`${CHARTS} charts of a node`]: (run) => `/dashboards/year?node=n${run + 1}`,
  };
  const browser = await openBrowser();
  const rows: Record<string, Record<string, string>> = {};
  try {
    const context = await browser.newContext({ viewport: { width: 1440, height: 3_000 } });
    await context.addCookies(cookiesOf(cookie, url));
    await context.addInitScript(STOPWATCH);
    const page = await context.newPage();
    for (const [name, pathOf] of Object.entries(pages)) {
      // The first visit loads the scripts.
      await open(page, `${url}${pathOf(0)}&range=30d`);
      const [month, click, year] = [[], [], []] as [number[], number[], number[]];
      for (let run = 0; run < RUNS; run += 1) {
        month.push(await open(page, `${url}${pathOf(2 * run)}&range=30d`));
        click.push(await turnToYear(page));
        year.push(await open(page, `${url}${pathOf(2 * run + 1)}&range=365d`));
      }
      const spread = (tookMs: readonly number[]) =>
        [0.5, 1].map((share) => Math.round(percentile(tookMs, share))).join('/');
      rows[name] = {
        'click on a year': spread(click),
        'address of a year': spread(year),
        'address of a month': spread(month),
      };
    }
  } finally {
    await browser.close();
  }
  console.info(`p50/max in ms; load ${loadavg()[0]?.toFixed(1)}`);
  console.table(rows);
}

/**
 * Measured inside the page, because the driver polls with backoff and shares the CPU. `drawn` is
 * the time to the end of the frame in which every chart has a canvas and a new caption.
 */
const STOPWATCH = `{
  const figures = () => [...document.querySelectorAll('figure')];
  const captionOf = (figure) => figure.querySelector('figcaption').textContent;
  const start = (fromMs) => {
    const before = figures().map(captionOf);
    const isDrawn = (figure, at) => figure.querySelector('canvas') && captionOf(figure) !== before[at];
    window.drawn = new Promise((resolve) => {
      new MutationObserver((_, observer) => {
        if (figures().length === 0 || !figures().every(isDrawn)) return;
        observer.disconnect();
        requestAnimationFrame(() => setTimeout(() => resolve(performance.now() - fromMs)));
      }).observe(document, { childList: true, characterData: true, subtree: true });
    });
  };
  start(0);
  addEventListener('click', ({ timeStamp }) => start(timeStamp), true);
}`;

async function open(page: Page, url: string): Promise<number> {
  await page.goto(url);
  return drawn(page);
}

async function turnToYear(page: Page): Promise<number> {
  await page.getByText('365d', { exact: true }).click();
  return drawn(page);
}

async function drawn(page: Page): Promise<number> {
  const tookMs = await page.evaluate<number>('drawn');
  await sleep(LOOK_MS);
  return tookMs;
}

await main();
process.exit();
