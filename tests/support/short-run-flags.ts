/**
 * Node.js flags for a program that a test runs briefly: optimising its JavaScript and WebAssembly
 * would cost more CPU time than it saves. An installed agent does not optimise either.
 */
export const SHORT_RUN_FLAGS: readonly string[] = ['--no-opt', '--liftoff-only'];
