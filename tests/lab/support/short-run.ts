import { expect, test } from 'vitest';
import { run } from '../../hosts/support/run';
import { bundledProgram } from '../../support/bundled-program';
import { TEST_SEED } from '../../support/seed';
import { SHORT_RUN_FLAGS } from '../../support/short-run-flags';
import type { ShortScenario } from '../short-program';

/** Arguments for a small fleet. */
export const SMALL = ['--processes', '1', '--agents', '6', '--series', '20'];

/** Declares a test that runs a scenario with arguments that keep it short. */
export function testShortRun(
  name: ShortScenario,
  guarantee: string,
  args: readonly string[],
): void {
  test(`${name}: ${guarantee}`, async ({ skip, signal }) => {
    const program = await bundledProgram('tests/lab/short-program.ts');
    // Fuzzing mostly computes, so it profits from optimisation.
    const flags = name === 'gossip-fuzzing' ? [] : SHORT_RUN_FLAGS;
    const all = [...flags, program, name, ...args, '--seed', String(TEST_SEED)];
    const { code, output } = await run(process.execPath, all, '', signal);
    skip(output.startsWith(`${name} skipped:`), output.trim());
    expect(code, output).toBe(0);
    expect(output).toContain(`${name}, seed ${TEST_SEED}`);
  });
}
