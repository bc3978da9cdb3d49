/**
 * Runs a fault injection scenario. See docs/reliability.md.
 *
 *     npm run lab -- process-kills --kills 1000
 *     npm run lab -- process-kills --kills 20 --seed 7 --port 21150 --folder /tmp/lab
 *
 * `--seconds` or a single Ctrl-C stops the run and evaluates the results so far.
 */
import { ALIASES, GOALS } from './goals';
import { runScenario } from './run-scenario';

process.exit(await runScenario(GOALS, ALIASES));
