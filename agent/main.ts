#!/usr/bin/env node
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runProgram } from './cli/program';

/**
 * The build puts the packs beside the program. In a checkout they are one level up, and the sibling
 * directory holds the pack loader's source.
 */
function packsDirectory(): string {
  const beside = fileURLToPath(new URL('packs', import.meta.url));
  return existsSync(join(beside, 'system', 'pack.yaml'))
    ? beside
    : fileURLToPath(new URL('../packs', import.meta.url));
}

/** The server of this installation: beside the agent's directory, or under `dist` in a checkout. */
function serverProgram(): string | undefined {
  return ['../server/cli.mjs', '../dist/server/cli.mjs']
    .map((path) => fileURLToPath(new URL(path, import.meta.url)))
    .find((path) => existsSync(path));
}

process.exitCode = await runProgram(process.argv.slice(2), {
  currentDirectory: process.cwd(),
  packsDirectory: packsDirectory(),
  serverProgram: serverProgram(),
});
