import { Worker } from 'node:worker_threads';
import { builtScript } from './built-script';
import { postgresqlCode } from './postgresql-code';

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

/** The built `pglite-worker`. */
export async function workerUrl(): Promise<URL> {
  return await builtScript('server/db/pglite-worker.ts');
}
