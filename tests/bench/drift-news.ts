/**
 * Latency from writing a file that a rule watches until an open page in Chromium shows the drift.
 * The rule's own interval is one hour.
 *
 *     npm run bench -- drift-news [changes]
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { openBrowser } from '../e2e/support/browser';
import { makeFirstAccount } from '../e2e/support/dashboard';
import { launch } from '../e2e/support/launched';
import { visit } from '../e2e/support/visitor';
import { percentile } from './percentile';

const WAIT_MS = 60_000;
/** A frequently written file is audited at most every 5 s. */
const PAUSE_MS = 5_500;

async function main(): Promise<void> {
  const changes = Number(process.argv[2] ?? 20);
  const [launched, browser] = await Promise.all([launch(), openBrowser()]);
  try {
    const file = join(launched.data, 'greeting');
    const [right, wrong] = ['hello\n', 'good bye\n'];
    writeFileSync(file, right);
    const pack = join(launched.data, 'agent', 'packs', 'local', 'bench');
    mkdirSync(join(pack, 'compliance'), { recursive: true });
    writeFileSync(join(pack, 'pack.yaml'), 'name: bench\nversion: 1.0.0\nsummary: Ours\n');
    writeFileSync(
      join(pack, 'compliance', 'greeting.yaml'),
      `summary: The greeting.\ninterval: 1h\nrule:\n  name: greeting\n  file-line: {file: ${file}, line: hello}\n`,
    );
    const { session } = await makeFirstAccount(browser, launched);
    const { page } = await visit({ browser, launched, session }, '/compliance');
    const row = page.getByRole('row').filter({ hasText: 'bench.greeting' });
    await row.waitFor({ timeout: WAIT_MS });
    const tookMs: number[] = [];
    for (let at = 0; at <= changes; at += 1) {
      const isWrong = at % 2 === 0;
      const shown = row
        .getByText(isWrong ? '1 failing' : 'all compliant')
        .first()
        .waitFor({ timeout: WAIT_MS });
      const writtenMs = performance.now();
      writeFileSync(file, isWrong ? wrong : right);
      await shown;
      // Discard the warm-up run.
      if (at > 0) tookMs.push(performance.now() - writtenMs);
      await page.waitForTimeout(PAUSE_MS + 61 * (at % 11));
    }
    const [median, most, last] = [0.5, 0.95, 1].map((share) =>
      percentile(tookMs, share).toFixed(0),
    );
    console.info(
      `${tookMs.length} edits, from the file to the page: p50 ${median}, p95 ${most}, max ${last} ms; load ${loadavg()[0]?.toFixed(1)}`,
    );
  } finally {
    await browser.close();
    await launched[Symbol.asyncDispose]();
  }
}

await main();
