import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { setFlagsFromString } from 'node:v8';

const PGLITE = dirname(createRequire(import.meta.url).resolve('@electric-sql/pglite'));

/**
 * V8 optimises a function after it has run this many bytes. With its default of 1.8 million, it
 * spends seconds on functions that only run during startup.
 */
const TIERING_BUDGET = 50_000_000;

let code: Promise<WebAssembly.Module> | undefined;

/**
 * `pglite.wasm`, compiled once per process and shared by threads, which cuts reopening from 1.1 s
 * to 0.45 s of CPU time.
 */
export function postgresqlCode(): Promise<WebAssembly.Module> {
  code ??= compile();
  return code;
}

async function compile(): Promise<WebAssembly.Module> {
  setFlagsFromString(`--wasm-tiering-budget=${TIERING_BUDGET}`);
  return await WebAssembly.compile(await readFile(join(PGLITE, 'pglite.wasm')));
}
