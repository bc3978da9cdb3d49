import { setImmediate as turn } from 'node:timers/promises';
import { GossipSamples } from '../support/gossip-samples';
import { type FuzzTarget, fuzzTargets, READ } from './fuzz-targets';
import { type Finding, type GoalOptions, none, noted } from './goal';
import { StackedMutations } from './support/stacked-mutations';

/** Inputs per event loop turn. zlib frees failed streams only between turns. */
const BATCH = 1_000;
const THREW = 'threw';

type Outcomes = Map<string, number>;

/** Feeds mutated inputs to each decoder. */
export async function fuzzDecoders(options: GoalOptions, inputs: number): Promise<Finding[]> {
  const findings: Finding[] = [];
  const all: Outcomes[] = [];
  for (const target of fuzzTargets(new GossipSamples(options.random))) {
    const startMs = performance.now();
    const outcomes = await fuzz(target, inputs, options);
    const count = [...outcomes.values()].reduce((sum, each) => sum + each, 0);
    const elapsedMs = Math.round(performance.now() - startMs);
    options.say(`${target.name}: ${count.toLocaleString('en')} inputs in ${elapsedMs} ms`);
    const words = [...outcomes].sort(([, one], [, other]) => other - one).map((of) => of.join(' '));
    findings.push(noted(`damaged inputs to ${target.name}`, `${count}: ${words.join(', ')}`));
    all.push(outcomes);
  }
  const threw = all.reduce((sum, outcomes) => sum + (outcomes.get(THREW) ?? 0), 0);
  return [
    ...findings,
    none('that threw, or opened though forged', threw),
    none('decoders that no input got to the end of', all.filter((of) => !of.has(READ)).length),
  ];
}

async function fuzz(target: FuzzTarget, inputs: number, options: GoalOptions): Promise<Outcomes> {
  const mutations = new StackedMutations(target.corpus, options.random);
  const outcomes: Outcomes = new Map();
  const outcomeOf = (bytes: Buffer) => {
    try {
      return target.decode(bytes);
    } catch (error) {
      if (!outcomes.has(THREW)) options.say(`${target.name}, ${error}: ${bytes.toString('hex')}`);
      return THREW;
    }
  };
  for (let left = inputs; left > 0 && !options.isOver(); left -= BATCH) {
    withoutStacks(() => {
      for (let count = Math.min(left, BATCH); count > 0; count--) {
        const outcome = outcomeOf(mutations.next());
        outcomes.set(outcome, (outcomes.get(outcome) ?? 0) + 1);
      }
    });
    await turn();
  }
  return outcomes;
}

/** Decoders throw and catch errors internally, and stack traces would dominate the run time. */
function withoutStacks(act: () => void): void {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    act();
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}
