// npm run bench -- <name> [arguments]: runs tests/bench/<name>.ts against what was built.
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkNode, root, setUp } from './lib/set-up.mjs';
import { run, ScriptError } from './lib/stages.mjs';

run(async () => {
  checkNode();
  const [name = '', ...words] = process.argv.slice(2);
  const file = join(root, 'tests/bench', `${name}.ts`);
  if (!/^[a-z-]+$/.test(name) || !existsSync(file)) {
    throw new ScriptError(
      `Usage: npm run bench -- <name>\nAvailable benchmarks: ${runnable().join(', ')}.`,
    );
  }
  await setUp();
  const tsx = join(root, 'node_modules/tsx/dist/cli.mjs');
  const { status } = spawnSync(process.execPath, [tsx, file, ...words], {
    cwd: root,
    stdio: 'inherit',
  });
  process.exit(status ?? 1);
});

/** Benchmark entry points, recognised by their usage line. */
function runnable() {
  const folder = join(root, 'tests/bench');
  return readdirSync(folder)
    .filter((file) => file.endsWith('.ts'))
    .map((file) => file.slice(0, -'.ts'.length))
    .filter((name) =>
      readFileSync(join(folder, `${name}.ts`), 'utf8').includes(`npm run bench -- ${name}`),
    );
}
