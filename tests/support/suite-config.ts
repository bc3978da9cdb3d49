import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { defineConfig, type TestUserConfig } from 'vitest/config';
import type { Reporter } from 'vitest/node';
import { summarize } from '../../scripts/lib/test-results.mjs';

const ROOT = join(import.meta.dirname, '../..');

function failure(file: string, name: string) {
  return { file, name, state: 'failed' as const, retries: 0, durationMs: 0 };
}

/** Prints the summary, and saves each test's result and duration. */
const resultsReporter: Reporter = {
  onTestRunEnd(modules, unhandledErrors) {
    const results = modules.flatMap((module) => {
      const file = module.relativeModuleId;
      const tests = [...module.children.allTests()].map((test) => ({
        file,
        name: test.fullName,
        state: test.result().state,
        retries: test.diagnostic()?.retryCount ?? 0,
        durationMs: test.diagnostic()?.duration ?? 0,
      }));
      if (module.state() === 'failed' && tests.every(({ state }) => state !== 'failed')) {
        tests.push(failure(file, 'import or hook'));
      }
      return tests;
    });
    for (const { VITEST_TEST_PATH: source } of unhandledErrors) {
      results.push(failure(source ? relative(ROOT, String(source)) : '', 'unhandled error'));
    }
    const path = process.env.OPSBRO_TEST_RESULTS ?? join(ROOT, 'var/test-results/last.json');
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, JSON.stringify(results));
    process.stdout.write(summarize(results).text);
  },
};

/** The Vitest configuration of a suite, with the settings that all suites share. */
export function suiteConfig(test: TestUserConfig) {
  return defineConfig({
    root: ROOT,
    resolve: {
      alias: { '@': ROOT, 'opsbro/client': join(ROOT, 'server/api/client/create-client.ts') },
    },
    test: {
      reporters: ['default', resultsReporter],
      setupFiles: ['tests/support/seed.ts'],
      experimental: { fsModuleCache: true },
      ...test,
    },
  });
}
