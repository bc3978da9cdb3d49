// As `main.ts`, without the other scenarios, which take seconds to load the server and a browser.
import { runScenario } from './run-scenario';
import { SHORT_GOALS } from './short-goals';

export type ShortScenario = keyof typeof SHORT_GOALS;

process.exit(await runScenario(SHORT_GOALS));
