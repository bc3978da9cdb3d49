import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

const SCRIPT = 'scripts/lib/build-commit.mjs';

test('a checkout and its archive know their commit, and a plain copy has none', () => {
  const cwd = mkdtempSync(join(tmpdir(), 'opsbro-commit-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const run = (program: string, ...args: string[]) =>
    execFileSync(program, args, { cwd, encoding: 'utf8' }).trim();
  const commitOf = (root: string) =>
    run(
      process.execPath,
      '-e',
      `import('./${root}/${SCRIPT}').then((script) => console.log(script.buildCommit('${root}')))`,
    );
  for (const file of [SCRIPT, '.gitattributes']) cpSync(file, join(cwd, file));
  // Restores the placeholder if this tree is itself an archive.
  writeFileSync(
    join(cwd, SCRIPT),
    readFileSync(SCRIPT, 'utf8').replace(/[0-9a-f]{40}/, () => '$Format:%H$'),
  );
  run('git', 'init', '-q');
  run('git', 'add', '.');
  run('git', '-c', 'user.name=test', '-c', 'user.email=test@example.org', 'commit', '-qm', 'test');
  run('git', 'archive', '--prefix=archive/', '-o', 'source.tar', 'HEAD');
  run('tar', '-xf', 'source.tar');
  cpSync(join(cwd, SCRIPT), join(cwd, 'copy', SCRIPT));
  const commit = run('git', 'rev-parse', 'HEAD').slice(0, 8);
  expect(['.', 'archive', 'copy'].map(commitOf)).toEqual([commit, commit, '']);
});
