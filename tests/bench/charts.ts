/**
 * Frame rate in Chromium of a page with fifty live charts: idle, hovered and scrolling. Each chart
 * shows four hours at one sample every ten seconds, or 1,440 samples.
 *
 *     npm run bench -- charts [seconds]
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { systemClock } from '@/common/node/system-clock';
import { packFrame } from '@/common/protocol/sample-frame';
import { openBrowser } from '../e2e/support/browser';
import { type BenchServer, startBenchServer } from './bench-server';
import { clientOf, cookiesOf, firstAccount } from './first-account';
import {
  fleetValue,
  metricOf,
  REPORT_EVERY_MS,
  SERIES_PER_AGENT,
  seriesOf,
} from './fleet/fleet-values';
import { SimulatedLink } from './fleet/simulated-link';
import { type Frames, measureFrames } from './frames';

const seconds = Number(process.argv[2] ?? 10);
const SAMPLES = 1_440;
const FRAMES_PER_REPORT = 240;
const SLOTS = Array.from({ length: SERIES_PER_AGENT }, (_, slot) => slot);

/** A typical window, and a wall display on which all charts are visible. */
const WINDOWS = {
  'a window': { width: 1920, height: 1080 },
  'all fifty in sight': { width: 1920, height: 5_400 },
};

async function main(): Promise<void> {
  const work = mkdtempSync(join(tmpdir(), 'opsbro-bench-charts-'));
  const server = await startBenchServer(work);
  const browser = await openBrowser();
  const machine = new SimulatedLink('charts');
  try {
    const cookie = await firstAccount(server);
    const client = await clientOf(server, cookie);
    await client.dashboards.save.mutate({ name: 'fifty', text: dashboardText() });
    await report(server, machine);
    const rows: Record<string, Frames> = {};
    for (const [name, viewport] of Object.entries(WINDOWS)) {
      const context = await browser.newContext({ viewport });
      await context.addCookies(cookiesOf(cookie, server.url));
      const page = await context.newPage();
      await page.goto(`${server.url}/dashboards/fifty?node=${machine.nodeId}&range=4h`);
      await seeAll(page);
      rows[`${name}, live`] = await measureFrames(page, seconds);
      rows[`${name}, pointer`] = await measureFrames(page, seconds, (at) => point(page, at));
      rows[`${name}, scrolled`] = await measureFrames(page, seconds, () => page.mouse.wheel(0, 40));
      await context.close();
    }
    console.info(`${SLOTS.length} charts of ${SAMPLES} samples; load ${loadavg()[0]?.toFixed(1)}`);
    console.table(rows);
  } finally {
    machine.close();
    await browser.close();
    await server.stop();
    rmSync(work, { recursive: true, force: true });
  }
}

function dashboardText(): string {
  const panels = SLOTS.map(
    (slot) => `  - title: Metric ${slot}\n    series: [{ metric: ${metricOf(slot)} }]\n`,
  );
  return `title: Fifty charts\npanels:\n${panels.join('')}`;
}

/** Four hours of samples at once, then one of each series every ten seconds. */
async function report(server: BenchServer, machine: SimulatedLink): Promise<void> {
  await server.admit(machine.publicKey, 'charts');
  const connection = await machine.open(server);
  const series = SLOTS.map((slot) => ({ slot, ...seriesOf(slot) }));
  await connection.announce({ epoch: machine.epoch, series });
  const frameAt = (atMs: number) =>
    packFrame(
      atMs,
      SLOTS,
      SLOTS.map((slot) => fleetValue(0, slot, atMs)),
    );
  const nowMs = Math.round(systemClock.wallMs());
  for (let left = SAMPLES; left > 0; left -= FRAMES_PER_REPORT) {
    const frames = Array.from({ length: FRAMES_PER_REPORT }, (_, at) =>
      frameAt(nowMs - (left - at) * REPORT_EVERY_MS),
    );
    await machine.report(frames, nowMs);
  }
  const again = () => {
    const atMs = Math.round(systemClock.wallMs());
    void machine.report([frameAt(atMs)], atMs).catch(() => clearInterval(timer));
  };
  const timer = setInterval(again, REPORT_EVERY_MS);
  timer.unref();
  again();
}

/** Charts start updating when they first become visible. */
async function seeAll(page: Page): Promise<void> {
  const last = page.getByRole('figure', { name: `Metric ${SLOTS.length - 1}`, exact: true });
  await last.waitFor();
  for (const figure of await page.getByRole('figure').all()) {
    await figure.scrollIntoViewIfNeeded();
    await figure.locator('canvas').waitFor();
  }
  await page.evaluate(() => scrollTo(0, 0));
}

/**
 * Moves the pointer back and forth over the first chart.
 * @param at from 0 to 1
 */
function point(page: Page, at: number): Promise<void> {
  return page.mouse.move(300 + 500 * Math.abs(1 - ((at * 4) % 2)), 320);
}

await main();
process.exit();
