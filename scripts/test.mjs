// npm test: installs and builds what is missing, then runs Vitest with the given arguments.
import { spawnSync } from 'node:child_process';
import { checkNode, root, setUp } from './lib/set-up.mjs';
import { run } from './lib/stages.mjs';

run(async () => {
  checkNode();
  await setUp();
  const words = ['node_modules/vitest/vitest.mjs', 'run', ...process.argv.slice(2)];
  const { status, signal } = spawnSync(process.execPath, words, { cwd: root, stdio: 'inherit' });
  if (signal !== null) process.stderr.write(`\nVitest was terminated by ${signal}.\n`);
  process.exit(status ?? 1);
});
