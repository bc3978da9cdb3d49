import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { builtScript } from './built-script';

/** The thread's startup data. */
export interface WorkerData {
  readonly directory: string;
  /** `pglite.wasm`, compiled. */
  readonly wasm: WebAssembly.Module;
}

/** Starts a thread that runs PostgreSQL on `directory`, see `pglite-worker`. */
export async function startWorker(directory: string): Promise<Worker> {
  const [url, wasm] = await Promise.all([workerUrl(), postgresqlCode()]);
  const workerData: WorkerData = { directory, wasm };
  return new Worker(url, { workerData, execArgv: [], name: 'postgresql' });
}

let code: Promise<WebAssembly.Module> | undefined;

/**
 * Compiled once per process and shared by threads, which cuts reopening from 1.1 s to 0.45 s of CPU
 * time.
 */
function postgresqlCode(): Promise<WebAssembly.Module> {
  code ??= readFile(join(PGLITE, 'pglite.wasm')).then((bytes) => WebAssembly.compile(bytes));
  return code;
}

const PGLITE = dirname(createRequire(import.meta.url).resolve('@electric-sql/pglite'));

/** The built `pglite-worker`. */
export async function workerUrl(): Promise<URL> {
  return await builtScript('server/db/pglite-worker.ts');
}
