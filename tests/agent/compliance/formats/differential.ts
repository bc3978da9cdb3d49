import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import fc from 'fast-check';
import { expect, onTestFinished } from 'vitest';
import type { RuleType } from '@/agent/compliance/definitions/define-rule-type';
import { TEST_SEED } from '@/tests/support/seed';
import { SmallMachine } from '../small-machine';

export function canCompareWith(...programs: readonly string[]): boolean {
  return (
    process.getuid?.() === 0 && ['/usr/bin/unshare', ...programs].every((path) => existsSync(path))
  );
}

export function testMachine(): SmallMachine {
  const machine = new SmallMachine();
  onTestFinished(() => machine.remove());
  return machine;
}

/** Runs a script in the machine's root, with its /etc, in private mount and network namespaces. */
export function runInside(machine: SmallMachine, script: string): string {
  return execFileSync(
    'unshare',
    ['--mount', '--net', 'sh', '-ec', `mount -n --bind etc /etc\n${script}`],
    {
      cwd: machine.root,
      encoding: 'utf8',
      stdio: 'pipe',
      env: { NODE_ENV: 'test', PATH: '/usr/sbin:/usr/bin:/sbin:/bin', LC_ALL: 'C' },
    },
  );
}

/** Each fragment alone, then seeded combinations of them. */
export function filesOf(fragments: readonly string[], combinations = 12): string[] {
  const lists = fc.shuffledSubarray([...fragments], { minLength: 2, maxLength: 3 });
  const mixed = fc
    .sample(lists, { seed: TEST_SEED, numRuns: combinations })
    .map((list) => list.join('\n'));
  return [...fragments, ...mixed].map((text) => `${text}\n`);
}

interface Comparison {
  readonly type: RuleType;
  readonly parameters: unknown;
  readonly path: string;
  readonly mode?: number;
  readonly texts: readonly string[];
  /** Asks the real program whether the wanted configuration is in effect. */
  readonly isInEffect: () => boolean;
}

/** The rule must agree with the real program, before and after its file changes. */
export async function expectAgreement(
  machine: SmallMachine,
  { type, parameters, path, mode, texts, isInEffect }: Comparison,
): Promise<void> {
  const verdicts = new Set<boolean>();
  for (const text of texts) {
    machine.put(path, text, mode);
    const { differences, changes } = await machine.inspect(type, parameters);
    verdicts.add(differences.length === 0);
    expect.soft(differences.length === 0, JSON.stringify(text)).toBe(isInEffect());
    const writes = changes.filter((change) => change.is === 'file');
    if (writes.length === 0) continue;
    for (const write of writes) machine.put(write.path, write.content, write.rights.mode);
    const after = await machine.inspect(type, parameters);
    const label = `remediated ${JSON.stringify(text)}`;
    expect.soft(after.changes, label).toEqual([]);
    // Drift may remain only with a remark that asks for a manual change.
    expect
      .soft([after.differences.length === 0, isInEffect()], label)
      .toEqual([!after.remark, !after.remark]);
    for (const write of writes) machine.put(write.path, write.was ?? '');
  }
  expect(verdicts.size).toBe(2);
}
