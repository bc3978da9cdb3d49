// Covers: server/api/openapi, server/api/client, scripts/build-client.mjs
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { API } from 'typescript/sync';
import { expect, onTestFinished, test } from 'vitest';
import { CURRENT, RELEASES } from './support/paths';
import { writeFiles } from './support/write-files';

const COMPILER_OPTIONS = { noEmit: true, strict: true, module: 'nodenext', types: [] };

/** Runs the release's own build script, which expects the compiler beside it. */
function buildClient(installation: string, directory: string): string {
  for (const name of ['scripts', 'package.json', 'tsconfig.json'])
    cpSync(join(installation, name), join(directory, name), { recursive: true });
  symlinkSync(join(installation, 'server'), join(directory, 'server'));
  symlinkSync(join(CURRENT, 'node_modules'), join(directory, 'node_modules'));
  execFileSync(process.execPath, ['scripts/build-client.mjs', 'client'], { cwd: directory });
  return join(directory, 'client');
}

/** The names that the compiler finds in a built client. */
function exportsOf(client: string): string[] {
  const entry = join(client, 'create-client.d.mts');
  const config = join(client, 'tsconfig.json');
  writeFiles(client, { 'tsconfig.json': { compilerOptions: COMPILER_OPTIONS, files: [entry] } });
  const api = new API({ cwd: client });
  try {
    const { program, checker } = api
      .createSnapshot({ openProjects: [config] })
      .getConfiguredProject(config);
    const module = checker.getSymbolAtLocation(program.getSourceFile(entry));
    return checker.getExportsOfModule(module).map(({ name }) => name);
  } finally {
    api.close();
  }
}

function compile(directory: string, client: string, names: readonly string[]) {
  writeFiles(directory, {
    'tsconfig.json': { compilerOptions: COMPILER_OPTIONS, files: ['program.mts'] },
    'program.mts': `import type { ${names.join(', ')} } from '${client}/create-client.mjs';`,
  });
  const tsc = join(CURRENT, 'node_modules/typescript/bin/tsc');
  return spawnSync(process.execPath, [tsc, '-p', directory], { encoding: 'utf8' });
}

test.each(RELEASES)('a program that imports every type of release $number compiles', (release) => {
  const directory = mkdtempSync(join(tmpdir(), 'opsbro-client-types-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const names = exportsOf(buildClient(release.installation, directory));
  const current = join(CURRENT, 'dist/client');
  expect(names).toEqual(expect.arrayContaining(['Client', 'ClientOptions', 'OpsbroError']));
  if (release.number >= 4) expect(names).toContain('MonitorRow');
  expect(compile(directory, current, names)).toMatchObject({ stdout: '', status: 0 });
  expect(compile(directory, current, [...names, 'Absent']).stdout).toContain("'Absent'");
});
