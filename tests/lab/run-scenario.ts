import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { messageOf } from '@/common/base/errors';
import { type Finding, type Goal, goalOptions } from './goal';
import { isUnshared, type Namespace, unshared } from './own-namespace';

const NUMBERS = [
  'kills',
  'cuts',
  'postgres',
  'rounds',
  'hold',
  'life',
  'seconds',
  'processes',
  'agents',
  'series',
  'inputs',
  'streams',
  'rate',
  'tries',
  'addresses',
  'seed',
  'port',
];

const USAGE = 'npm run lab -- <scenario> [--seconds N ...]';

const { values, positionals } = readWords();

function readWords() {
  const names = [...NUMBERS, 'folder'];
  const options = Object.fromEntries(names.map((name) => [name, { type: 'string' as const }]));
  try {
    return parseArgs({ allowPositionals: true, options });
  } catch (error) {
    say(`${messageOf(error)}\n${USAGE}`);
    process.exit(2);
  }
}

function say(line: string): void {
  process.stdout.write(`${line}\n`);
}

function numberOf(name: string, otherwise: number): number {
  const value = values[name];
  if (value === undefined) return otherwise;
  const number = Number(value);
  if (!Number.isFinite(number)) throw new Error(`--${name} expects a number, found "${value}".`);
  return number;
}

function folderOf(name: string): string {
  const { folder } = values;
  if (typeof folder !== 'string') return mkdtempSync(join(tmpdir(), `opsbro-lab-${name}-`));
  mkdirSync(folder, { recursive: true });
  return folder;
}

function print(findings: readonly Finding[]): void {
  const width = Math.max(...findings.map(({ what }) => what.length));
  for (const { what, figure, threshold, met } of findings) {
    const verdict = threshold === '' ? '    ' : met ? 'ok  ' : 'MISS';
    const limit = threshold === '' ? '' : `   (${threshold})`;
    say(`${verdict} ${what.padEnd(width)}  ${figure}${limit}`);
  }
}

async function runUnshared(namespace: Namespace): Promise<number> {
  const program = [...process.execArgv, ...process.argv.slice(1)];
  const { command, words, env } = unshared(namespace, program);
  const child = spawn(command, words, { stdio: 'inherit', env });
  process.on('SIGINT', () => child.kill('SIGINT'));
  process.on('SIGTERM', () => child.kill('SIGTERM'));
  const [code] = (await once(child, 'exit')) as [number | null];
  return code ?? 1;
}

/**
 * Runs the scenario that the command line names.
 * @returns the exit code
 */
export async function runScenario(
  goals: Readonly<Record<string, Goal>>,
  aliases: Readonly<Record<string, string>> = {},
): Promise<number> {
  const [given = ''] = positionals;
  const name = aliases[given] ?? given;
  const goal = goals[name];
  if (goal === undefined) {
    say(`${USAGE}, one of: ${Object.keys(goals).join(', ')}.`);
    return 2;
  }
  const lacking = goal.lacks();
  if (lacking !== undefined) {
    say(`${name} skipped: ${lacking}.`);
    return 0;
  }
  if (goal.own !== undefined && !isUnshared()) return runUnshared(goal.own);
  const seed = numberOf('seed', Math.floor(Math.random() * 2 ** 31));
  const folder = folderOf(name);
  const startedMs = performance.now();
  const elapsed = () => `${Math.round((performance.now() - startedMs) / 1_000)} s`;
  const tell = (line: string) => say(`${elapsed().padStart(7)}  ${line}`);
  say(`${name}: ${goal.summary}; seed ${seed}, in ${folder}`);
  const load = loadavg();
  let isInterrupted = false;
  process.once('SIGINT', () => {
    isInterrupted = true;
    tell('coming to an end');
  });
  const limitMs = numberOf('seconds', Number.POSITIVE_INFINITY) * 1_000;
  const isOver = () => isInterrupted || performance.now() - startedMs > limitMs;
  const options = { ...goalOptions(folder, seed), say: tell, port: numberOf('port', 0), isOver };
  const findings = await goal.run(options, numberOf);
  say(
    `\n${name}, seed ${seed}, ${elapsed()}, ${new Date().toISOString()}, load ${load[0]?.toFixed(1)} at the start and ${loadavg()[0]?.toFixed(1)} at the end`,
  );
  print(findings);
  const isMet = findings.every(({ met }) => met);
  if (isMet) rmSync(folder, { recursive: true, force: true });
  else say(`What was found lies in ${folder}.`);
  return isMet ? 0 : 1;
}
