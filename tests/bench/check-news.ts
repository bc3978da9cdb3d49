/**
 * Latency from submitting a check result to an agent until an open page in Chromium shows it.
 *
 *     npm run bench -- check-news [changes]
 */
import { loadavg } from 'node:os';
import { openBrowser } from '../e2e/support/browser';
import { makeFirstAccount } from '../e2e/support/dashboard';
import { launch } from '../e2e/support/launched';
import { PassiveCheck } from '../e2e/support/passive-check';
import { visit } from '../e2e/support/visitor';

const WAIT_MS = 60_000;

async function main(): Promise<void> {
  const changes = Number(process.argv[2] ?? 40);
  const [launched, browser] = await Promise.all([launch(), openBrowser()]);
  try {
    const check = new PassiveCheck(launched, 'told');
    const { session } = await makeFirstAccount(browser, launched);
    const { page } = await visit({ browser, launched, session }, '/checks?state=any');
    const row = page.getByRole('row').filter({ hasText: check.id });
    await row.waitFor({ timeout: WAIT_MS });
    const tookMs: number[] = [];
    for (let at = 0; at <= changes; at += 1) {
      const [state, word] =
        at % 2 === 0 ? (['critical', 'Critical'] as const) : (['ok', 'OK'] as const);
      const shown = row.getByText(word, { exact: true }).waitFor({ timeout: WAIT_MS });
      const toldMs = performance.now();
      await check.tell(state);
      await shown;
      // Discard the warm-up run.
      if (at > 0) tookMs.push(performance.now() - toldMs);
      await page.waitForTimeout(700 + 61 * (at % 11));
    }
    tookMs.sort((a, b) => a - b);
    const at = (share: number) => Math.round(tookMs[Math.floor(share * (tookMs.length - 1))] ?? 0);
    console.info(
      `${tookMs.length} changes, from the agent's ear to the page: p50 ${at(0.5)}, p95 ${at(0.95)}, max ${at(1)} ms; load ${loadavg()[0]?.toFixed(1)}`,
    );
  } finally {
    await browser.close();
    await launched[Symbol.asyncDispose]();
  }
}

await main();
