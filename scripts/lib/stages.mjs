const isTerminal = process.stdout.isTTY === true;
let isQuiet = false;
const NAME_WIDTH = 22;

/** An expected failure, printed without a stack trace. */
export class ScriptError extends Error {}

/** Stops progress output during shutdown. */
export function quietStages() {
  isQuiet = true;
}

/**
 * Runs a stage and prints a line with its duration in seconds. On a terminal, the line updates
 * while the stage runs.
 * @template Result
 * @param {string} name
 * @param {(say: (detail: string) => void) => Promise<Result>} work `say` changes the line's end
 * @returns {Promise<Result>}
 */
export async function stage(name, work) {
  const startedMs = performance.now();
  let detail = '';
  const seconds = () => `${((performance.now() - startedMs) / 1_000).toFixed(1)} s`.padStart(8);
  /** @param {string} mark */
  const line = (mark) => `  ${mark} ${name.padEnd(NAME_WIDTH)}${seconds()}   ${detail}`.trimEnd();
  const draw = () => process.stdout.write(`\r\x1b[2K${line('·')}`);
  const timer = isTerminal ? setInterval(draw, 100) : undefined;
  try {
    const result = await work((text) => {
      detail = text;
    });
    finish('✓');
    return result;
  } catch (error) {
    finish('×');
    throw error;
  }

  /** @param {string} mark */
  function finish(mark) {
    clearInterval(timer);
    if (isQuiet) return;
    process.stdout.write(`${isTerminal ? '\r\x1b[2K' : ''}${line(mark)}\n`);
  }
}

/**
 * Runs a script's main function. An expected failure prints one line and sets exit code 1.
 * @param {() => Promise<void>} main
 */
export function run(main) {
  main().catch((error) => {
    if (isQuiet) return;
    process.stderr.write(`\n${error instanceof ScriptError ? error.message : error.stack}\n`);
    process.exit(1);
  });
}
