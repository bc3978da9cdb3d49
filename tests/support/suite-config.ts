import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { defineConfig, type TestUserConfig } from 'vitest/config';
import type { Reporter } from 'vitest/node';
import { summarize } from '../../scripts/lib/test-results.mjs';
import { readUsage, usageSince } from '../../scripts/test-queue/cgroup.mjs';
import type { Timing } from '../../scripts/test-queue/schedule.mjs';
import { REQUIREMENT_TAGS, skipReason } from './requirement-tags.ts';

const ROOT = join(import.meta.dirname, '../..');

// A command under test must never reach the developer's own server.
for (const name of ['OPSBRO_URL', 'OPSBRO_TOKEN', 'OPSBRO_PIN']) delete process.env[name];
process.env.OPSBRO_LOGIN_FILE = '/dev/null/login.json';

function failure(file: string, name: string) {
  return { file, name, state: 'failed' as const, durationMs: 0, reason: undefined };
}

/** Set by the queue, which runs the files of a job one after another. */
const CGROUP = process.env.OPSBRO_TEST_CGROUP;
const timings: Record<string, Timing> = {};
let usage: Timing | undefined;

/** Prints the summary, and saves each test's result and duration, and each file's cost. */
const resultsReporter: Reporter = {
  onTestModuleQueued() {
    if (CGROUP) usage ??= readUsage(CGROUP);
  },
  onTestModuleEnd({ relativeModuleId }) {
    if (!CGROUP || !usage) return;
    timings[relativeModuleId] = usageSince(CGROUP, usage);
    usage = readUsage(CGROUP);
  },
  onTestRunEnd(modules, unhandledErrors) {
    const results = modules.flatMap((module) => {
      const file = module.relativeModuleId;
      const tests = [...module.children.allTests()].map((test) => ({
        file,
        name: test.fullName,
        // A test that needed a retry has failed.
        state: test.diagnostic()?.retryCount ? 'failed' : test.result().state,
        durationMs: test.diagnostic()?.duration ?? 0,
        reason: skipReason(test.tags),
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
    writeFileSync(path, JSON.stringify({ tests: results, timings }));
    process.stdout.write(summarize(results).text);
  },
};

/** The Vitest configuration of a suite, with the settings that all suites share. */
export function suiteConfig(test: TestUserConfig) {
  return defineConfig({
    root: ROOT,
    // Tests render no styles, so Vite need not load Tailwind.
    css: { postcss: {} },
    resolve: {
      alias: { '@': ROOT, 'opsbro/client': join(ROOT, 'server/api/client/create-client.ts') },
    },
    test: {
      reporters: ['default', resultsReporter],
      tags: REQUIREMENT_TAGS,
      setupFiles: ['tests/support/seed.ts'],
      // Modules hold no state, so a worker loads them once for all of its files.
      isolate: false,
      // Optimising PostgreSQL's WebAssembly costs a worker more CPU time than it saves.
      execArgv: ['--liftoff-only'],
      fsModuleCache: true,
      ...test,
    },
  });
}
