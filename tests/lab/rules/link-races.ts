import { spawn } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { createInterface } from 'node:readline';
import { SmallMachine } from '../../agent/compliance/small-machine';
import { buildRuleKeeper } from '../../hosts/support/build-rule-keeper';
import type { Finding, GoalOptions } from '../goal';
import { NAIVE, PRIMITIVES, type Primitive } from './file-primitives';
import { ATTACKER, OLD, put, SECRET } from './race-ground';

interface LinkRacesOptions extends GoalOptions {
  /** Duration per primitive. */
  readonly holdMs: number;
}

type Tally = Record<'made' | 'refused' | 'escapes' | 'hangs', number>;

const HANG_MS = 30_000;
/** Extra time for a race that has no result yet, as on a busy host. */
const OVERTIME_MS = 60_000;

/** Root works in a directory whose owner keeps swapping it and its contents. */
export async function runLinkRaces(options: LinkRacesOptions): Promise<Finding[]> {
  const source = new URL('./attacker-program.ts', import.meta.url);
  const program = await buildRuleKeeper(options.folder, source);
  const findings: Finding[] = [];
  for (const [what, primitive] of Object.entries({ 'a naive writer': NAIVE, ...PRIMITIVES })) {
    if (options.isOver()) break;
    const tally = await race(primitive, program, options);
    const { made, refused, escapes, hangs } = tally;
    const figure = `${escapes} escapes, ${hangs} hangs; ${made} made, ${refused} refused`;
    const threshold = primitive === NAIVE ? 'escapes' : '0, 0; some of each';
    const met = isPublishing(primitive, tally) && (primitive === NAIVE || escapes + hangs === 0);
    options.say(`${what}: ${figure}`);
    findings.push({ what, figure, threshold, met });
  }
  return findings;
}

function isPublishing(primitive: Primitive, { made, refused, escapes }: Tally): boolean {
  return primitive === NAIVE ? escapes > 0 : made > 0 && refused > 0;
}

async function race(primitive: Primitive, program: string, { seed, holdMs }: LinkRacesOptions) {
  const machine = new SmallMachine();
  const outside = machine.at('/outside');
  fs.chmodSync(machine.root, 0o755);
  fs.mkdirSync(machine.at('/home'));
  fs.chownSync(machine.at('/home'), ATTACKER, ATTACKER);
  let untouched = layOut(outside, primitive);
  const tally: Tally = { made: 0, refused: 0, escapes: 0, hangs: 0 };
  const words = [program, machine.root, primitive.standing, String(seed)];
  const attacker = spawn(process.execPath, words, { stdio: ['ignore', 'pipe', 'inherit'] });
  const ended = once(attacker, 'close');
  try {
    const lines = createInterface({ input: attacker.stdout });
    await Promise.race([once(lines, 'line'), ended]);
    lines.on('line', () => tally.escapes++);
    const endMs = performance.now() + holdMs;
    while (performance.now() < endMs + (isPublishing(primitive, tally) ? 0 : OVERTIME_MS)) {
      if (attacker.exitCode !== null) throw new Error('the attacker has ended before its time');
      tally[await outcomeOf(primitive.run(machine))] += 1;
      if (stateOf(outside) === untouched) continue;
      tally.escapes += 1;
      untouched = layOut(outside, primitive);
    }
  } finally {
    attacker.kill('SIGKILL');
    await ended;
    machine.remove();
  }
  return tally;
}

function outcomeOf(run: Promise<unknown>): Promise<keyof Tally> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, HANG_MS, 'hangs');
    void run
      .then((read) => resolve(read === SECRET ? 'escapes' : 'made'))
      .catch(() => resolve('refused'))
      .finally(() => clearTimeout(timer));
  });
}

/**
 * Creates root-owned files that match what the change expects.
 * @returns their state
 */
function layOut(outside: string, { standing, outside: text }: Primitive): string {
  fs.rmSync(outside, { recursive: true, force: true });
  fs.mkdirSync(outside, 0o755);
  put(`${outside}/item`, standing, text);
  // Under `fs.protected_hardlinks` a user may link only what they may write; they may not own it.
  put(`${outside}/shared`, 'file', OLD, 0o666);
  return stateOf(outside);
}

function stateOf(outside: string): string {
  const states = ['.', ...fs.readdirSync(outside)].map((name) => {
    const stats = fs.lstatSync(`${outside}/${name}`);
    const text = stats.isFile() ? fs.readFileSync(`${outside}/${name}`, 'utf8') : '';
    return [name, stats.ino, stats.mode, stats.uid, stats.gid, stats.mtimeMs, text];
  });
  return JSON.stringify(states);
}
