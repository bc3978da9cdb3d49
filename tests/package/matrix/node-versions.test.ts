import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import { exec } from '../support/commands';
import { testFirstRun, testRestore } from '../support/first-run';

const hasMicromamba = spawnSync('micromamba', ['--version']).status === 0;

describe.skipIf(!hasMicromamba).each(['20.19', '22', '24'])('Node.js %s', (version) => {
  const prefix = join(tmpdir(), `opsbro-node-${crypto.randomUUID()}`);
  beforeAll(async () => {
    await exec('micromamba', [
      'create',
      '-qy',
      '-p',
      prefix,
      '-c',
      'conda-forge',
      `nodejs=${version}`,
    ]);
  });
  afterAll(() => rmSync(prefix, { recursive: true, force: true }));

  const installed = testFirstRun({
    source: inject('tarball'),
    isGlobal: true,
    node: join(prefix, 'bin/node'),
  });
  testRestore(installed);

  test('is the version in use', async () => {
    expect(await installed().run('node', ['--version'])).toContain(`v${version}.`);
  });
});
