/**
 * Node.js flags for a program that a test runs briefly: optimising its JavaScript and WebAssembly
 * would cost more CPU time than it saves. An installed agent does not optimise either.
 */
export const SHORT_RUN_FLAGS: readonly string[] = [
  '--no-opt',
  '--liftoff-only',
  '--no-wasm-dynamic-tiering',
  '--wasm-lazy-validation',
];

/** A thread would set the flags of its whole process, such as a Vitest worker. */
const SET_FLAGS = `if (process.getBuiltinModule('worker_threads').isMainThread)
  process.getBuiltinModule('v8').setFlagsFromString('${SHORT_RUN_FLAGS.join(' ')}');`;

/**
 * The same flags for the programs that a program starts, such as the launcher's server or a backup.
 * `NODE_OPTIONS` does not accept them directly.
 */
export const SHORT_RUN_ENVIRONMENT = {
  NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(SET_FLAGS)}`,
};
