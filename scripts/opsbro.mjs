#!/usr/bin/env node
// The `opsbro` command that npm puts on the PATH, for an installed package or a linked checkout.
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { isSourceCheckout } from '../common/node/install-layout.mjs';

const root = new URL('..', import.meta.url);
const isCheckout = isSourceCheckout(fileURLToPath(root));
const program = new URL(`${isCheckout ? '' : 'dist/package/'}dist/agent/opsbro.mjs`, root);

if (existsSync(program)) {
  await import(program.href);
} else {
  const fix = isCheckout
    ? 'Run "npm run build".'
    : 'Pack or install OpsBro without --ignore-scripts.';
  process.stderr.write(`opsbro: ${fileURLToPath(program)} is missing. ${fix}\n`);
  process.exitCode = 1;
}
