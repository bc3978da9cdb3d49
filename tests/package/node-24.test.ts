// Covers: scripts/package, scripts/lib/launcher.mjs, agent/v8-flags.json, server/v8-flags.json
import { describe, expect, inject, test } from 'vitest';
import { installedServer } from './support/built-packages';
import { testFirstRun, testRestore } from './support/first-run';

/** The path of `bin/node` in an installation that includes npm. */
const node = process.env.OPSBRO_TEST_NODE_24 ?? '';

describe.skipIf(node === '')('Node.js 24, which releases bundle', () => {
  const source = inject('tarball');
  const copyOf = () => installedServer(inject('packages'), source);
  const installed = testFirstRun({ source, isGlobal: true, copyOf, node });
  testRestore(installed);

  test('is the version in use', async () => {
    expect(await installed().run('node', ['--version'])).toMatch(/^v24\./);
  });

  test.each(['agent info', 'server status'])('"opsbro %s" prints no warning', async (words) => {
    expect(await installed().run('sh', ['-c', `opsbro ${words} 2>&1 >/dev/null`])).toBe('');
  });
});
