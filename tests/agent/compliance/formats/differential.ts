import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, onTestFinished } from 'vitest';
import type { RuleType } from '@/agent/compliance/definitions/define-rule-type';
import { createMachineView } from '@/agent/compliance/inspection/machine-view';
import { TEST_SEED } from '@/tests/support/seed';
import { runProgram } from '../run-program';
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

/** Makes real programs look installed, and runs them with the machine's /etc and an empty /run. */
export function installPrograms(machine: SmallMachine, ...paths: readonly string[]): void {
  for (const path of paths) machine.put(path, '', 0o755);
  const script = 'mount -n --bind "$0/etc" /etc && mount -n -t tmpfs none /run && exec "$@"';
  machine.askPrefix = ['unshare', '--mount', '--net', 'sh', '-c', script, machine.root];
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
export async function filesOf(fragments: readonly string[], combinations = 12): Promise<string[]> {
  const lists = fc.shuffledSubarray([...fragments], { minLength: 2, maxLength: 3 });
  const samples = await fc.sample(lists, { seed: TEST_SEED, numRuns: combinations });
  const mixed = samples.map((list) => list.join('\n'));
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

/**
 * A host whose programs run in lasting mount and network namespaces, with the machine's /etc.
 * @returns `sh`, which runs a script there, and functions that inspect and remediate a rule
 */
export async function isolatedHost(machine: SmallMachine) {
  const script = 'mount -n --bind etc /etc; echo; read -r _';
  const holder = spawn('unshare', ['--mount', '--net', 'sh', '-ec', script], { cwd: machine.root });
  onTestFinished(() => void holder.kill());
  await once(holder.stdout, 'data');
  const run = (words: readonly string[]) =>
    runProgram(['nsenter', `--target=${holder.pid}`, '--mount', '--net', ...words]);
  const view = createMachineView({ root: machine.root, run });
  const inspect = (type: RuleType, parameters: unknown) =>
    type.inspect(type.parameters.parse(parameters), view);
  return {
    view,
    inspect,
    async sh(text: string): Promise<string> {
      const exit = await run(['sh', '-ec', text]);
      if (exit.is === 'ended' && exit.code === 0) return exit.stdout;
      throw new Error(JSON.stringify(exit));
    },
    /** Follow-up commands are omitted. */
    async remediate(type: RuleType, parameters: unknown) {
      for (const change of (await inspect(type, parameters)).changes) {
        if (change.is === 'unpack' || change.is === 'tree') throw new Error('unsupported change');
        if (change.is !== 'command') await machine.writer.apply(change, '.fresh');
        else if (!change.isFollowUp) expect(await run(change.words)).toMatchObject({ code: 0 });
      }
      return inspect(type, parameters);
    },
  };
}
