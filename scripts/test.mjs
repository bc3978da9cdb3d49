// npm test: installs and builds what is missing, then runs Vitest with the given arguments.
// With `--no-build` first, it prepares only what tests that run from source need.
import { spawnSync } from 'node:child_process';
import { checkNode, root, setUp, setUpSources } from './lib/set-up.mjs';
import { run } from './lib/stages.mjs';

run(async () => {
  checkNode();
  const given = process.argv.slice(2);
  const isFromSource = given[0] === '--no-build';
  await (isFromSource ? setUpSources() : setUp());
  const words = ['node_modules/vitest/vitest.mjs', 'run', ...given.slice(isFromSource ? 1 : 0)];
  // Loading extra certificates triples the start time of each Node.js process.
  const env = { ...process.env, NODE_EXTRA_CA_CERTS: undefined };
  const options = { cwd: root, env, stdio: /** @type {const} */ ('inherit') };
  const { status, signal } = spawnSync(process.execPath, words, options);
  if (signal !== null) process.stderr.write(`\nVitest was terminated by ${signal}.\n`);
  process.exit(status ?? 1);
});
