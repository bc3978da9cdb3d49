// Covers: server/api, scripts/build-client.mjs, tests/main-job/client-consumer.ts
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { build } from './installation';

const TSC = resolve('node_modules/typescript/bin/tsc');
const OPTIONS = ['--noEmit', '--strict', '--module', 'nodenext', '--target', 'es2022'];

test('a consumer compiles against the built client, and fails eight times without its types', async () => {
  const project = mkdtempSync(join(tmpdir(), 'opsbro-consumer-'));
  onTestFinished(() => rmSync(project, { recursive: true }));
  const installed = join(project, 'node_modules/opsbro');
  mkdirSync(installed, { recursive: true });
  cpSync('package.json', join(installed, 'package.json'));
  await build('client', join(installed, 'dist/client'));
  cpSync(join(import.meta.dirname, 'client-consumer.ts'), join(project, 'consumer.mts'));
  const compile = () =>
    spawnSync(process.execPath, [TSC, ...OPTIONS, 'consumer.mts'], {
      cwd: project,
      encoding: 'utf8',
    });

  expect(compile()).toMatchObject({ stdout: '', status: 0 });

  const types = join(installed, 'dist/client/create-client.d.mts');
  writeFileSync(
    types,
    readFileSync(types, 'utf8').replace(/(function createClient\(.*\)): .*/, '$1: any;'),
  );
  const { stdout } = compile();
  expect(stdout.match(/TS1360|TS2578/g), stdout).toHaveLength(8);
});
