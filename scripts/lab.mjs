// npm run lab -- <scenario> [options]: injects faults into the build. See docs/reliability.md.
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { checkNode, root, setUp } from './lib/set-up.mjs';
import { run } from './lib/stages.mjs';

process.env.OPSBRO_TEST_TIMING ??= '1';

run(async () => {
  checkNode();
  await setUp();
  const tsx = join(root, 'node_modules/tsx/dist/cli.mjs');
  const lab = spawn(process.execPath, [tsx, 'tests/lab/main.ts', ...process.argv.slice(2)], {
    cwd: root,
    stdio: 'inherit',
  });
  // The lab handles SIGINT itself and evaluates the results so far.
  process.on('SIGINT', () => undefined);
  lab.on('exit', (code) => process.exit(code ?? 1));
});
