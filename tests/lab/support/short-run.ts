import { expect, test } from 'vitest';
import { run } from '../../hosts/support/run';
import { bundledProgram } from '../../support/bundled-program';
import { TEST_SEED } from '../../support/seed';

/** Arguments for a small fleet. */
export const SMALL = ['--processes', '2', '--agents', '3', '--series', '20'];

/** Declares a test that runs a scenario with arguments that keep it short. */
export function testShortRun(name: string, guarantee: string, args: readonly string[]): void {
  test(`${name}: ${guarantee}`, async ({ skip, signal }) => {
    const program = await bundledProgram('tests/lab/main.ts');
    const all = ['--liftoff-only', program, name, ...args, '--seed', String(TEST_SEED)];
    const { code, output } = await run(process.execPath, all, '', signal);
    skip(output.startsWith(`${name} skipped:`), output.trim());
    expect(code, output).toBe(0);
    expect(output).toContain(`${name}, seed ${TEST_SEED}`);
  });
}
