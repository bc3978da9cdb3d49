// Covers: agent/compliance
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { SmallMachine } from '../agent/compliance/small-machine';
import { buildRuleKeeper } from './support/build-rule-keeper';
import { keepOnce } from './support/keep-once';

const canTrace = process.getuid?.() === 0 && existsSync('/usr/bin/strace');

/** Calls that modify files, except content writes, which go to a temporary file. */
const STEPS = 'fsync,fdatasync,rename,unlink,fchmod,chmod,fchown,chown,mkdir,symlink,ftruncate';
/** Delays each call, so that the kill arrives before the next one. */
const SLOW = `--inject=${STEPS}:delay_enter=15000`;

const FILE = '/etc/site.conf';
/** Too long for one write. */
const LINES = `${'as it was '.repeat(100)}\n`.repeat(500);
const [OLD, NEW] = [`${LINES}old\n`, `${LINES}new\n`];
/** A copy simulates a service that reloads the file. */
const rules = () => `summary: x
mode: enforce
rule:
  file-line: {file: ${FILE}, line: new, match: ^old$}
  post_commands: [[cp, ${machine.at(FILE)}, ${machine.at('/read')}]]
`;

let machine: SmallMachine;
let program: string;
beforeAll(async () => {
  machine = new SmallMachine();
  machine.put('/data/owner/allowlist.yaml', 'enforce: ["*"]\nfiles: [/]\nexec: [cp]\n');
  program = await buildRuleKeeper(machine.root);
});
afterAll(() => machine?.remove());

/** @returns whether it was killed before it finished */
async function enforce(killAfterSteps: number): Promise<boolean> {
  const words = ['-f', '--seccomp-bpf', '-qq', `--trace=${STEPS}`, SLOW, process.execPath];
  const child = spawn('strace', [...words, program, machine.root, machine.at('/data'), rules()], {
    detached: true,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const ended = once(child, 'exit');
  let steps = 0;
  for await (const line of createInterface({ input: child.stderr })) {
    if (!/\b(?:fsync|rename|unlink|chmod|chown|mkdir)/.test(line)) continue;
    steps += 1;
    if (steps === killAfterSteps) kill(child);
  }
  const [code] = await ended;
  return code !== 0;
}

/** Kills its children too, as a power loss would. */
function kill({ pid }: ChildProcess): void {
  if (pid !== undefined) process.kill(-pid, 'SIGKILL');
}

test.runIf(canTrace)(
  'an agent killed after any step leaves the file intact, and the next run finishes the change',
  async () => {
    let steps = 0;
    for (let wasKilled = true; wasKilled;) {
      steps += 1;
      machine.put(FILE, OLD, 0o640);
      machine.put('/read', OLD);
      wasKilled = await enforce(steps);
      expect([OLD, NEW].includes(machine.text(FILE) ?? '')).toBe(true);
      expect(machine.mode(FILE)).toBe(0o640);
      // A command of the killed agent may still be running, and is not restarted until it exits.
      const next = async () =>
        (await keepOnce(machine.root, machine.at('/data'), rules()))[0]?.reason;
      await expect.poll(next).toBe('');
      expect(machine.text(FILE) === NEW).toBe(true);
      expect(machine.text('/read') === NEW).toBe(true);
      expect(machine.names('/etc')).toEqual(['group', 'passwd', 'site.conf']);
    }
    // The steps cover the journal, the file, its directory and the journal again.
    expect(steps).toBeGreaterThan(8);
  },
);
