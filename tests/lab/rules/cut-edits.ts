import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { buildRuleKeeper } from '../../hosts/support/build-rule-keeper';
import { keepOnce } from '../../hosts/support/keep-once';
import { type Finding, type GoalOptions, none, noted } from '../goal';
import { LoopDisk, lacksLoopDisk } from '../loop-disk';
import { EDIT, faultsOf, isEdited, layOut, leftIn } from './edited-machine';

interface CutEditsOptions extends GoalOptions {
  /** Number of randomly chosen calls to kill at, modifying calls first. */
  readonly kills: number;
}

/** strace counts each system call per thread. */
interface Call {
  readonly thread: 'main' | 'files';
  readonly name: string;
  readonly number: number;
  readonly changes: boolean;
}

interface Bench {
  readonly folder: string;
  readonly program: string;
  readonly disk: LoopDisk;
  readonly root: string;
}

/** Memory and wait calls, which vary in number and do not affect files. */
const IDLE = /^(?:mmap|epoll_|kill|read\(\d+<anon_inode)/;

/** Any kill between two of these calls leaves the same state on disk. */
const CHANGES =
  /^(?:open.*O_CREAT|p?write\w*\(\d+<\/|mkdir|rmdir|rename|unlink|f?ch(?:mod|own)|f\w*sync|clone|v?fork)/;

export function lacksCutEdits(): string | undefined {
  return lacksLoopDisk() ?? (existsSync('/usr/bin/strace') ? undefined : 'needs strace');
}

/** Kills an agent on entry to each system call of an edit in turn, and also cuts the power. */
export async function runCutEdits(options: CutEditsOptions): Promise<Finding[]> {
  const { folder, random, say } = options;
  const program = await buildRuleKeeper(folder, new URL('./editor-program.ts', import.meta.url));
  const disk = new LoopDisk(folder, 64 * 1_024 ** 2);
  const bench = { folder, program, disk, root: `${disk.mountPoint}/root` };
  mount(disk);
  try {
    const calls = [...(await callsOf('main', bench)), ...(await callsOf('files', bench))];
    calls.sort((one, other) => Number(other.changes) - Number(one.changes));
    const changing = () => calls.filter(({ changes }) => changes).length;
    const [all, allChanging] = [calls.length, changing()];
    await cutPower(disk);
    const lost = isEdited(bench.root) ? 0 : 1;
    const seen = { old: 0, new: 0, ended: 0, faults: 0 };
    while (calls.length > Math.max(0, all - options.kills) && !options.isOver()) {
      const among = changing() || calls.length;
      const [call] = calls.splice(Math.floor(random.next() * among), 1) as [Call];
      const { found, faults } = await cutAt(call, bench);
      if (calls.length % 25 === 0) say(`${calls.length} calls are left`);
      seen[found] += 1;
      seen.faults += faults.length;
      for (const fault of faults) say(`${call.name} ${call.number} of ${call.thread}: ${fault}`);
    }
    const figure = `${seen.old} with the old file, ${seen.new} with the new`;
    return [
      noted('system calls', `${all - calls.length} of ${all}; ${seen.ended} did not come again`),
      noted('of those that change something', `${allChanging - changing()} of ${allChanging}`),
      { what: 'kills', figure, threshold: 'some', met: seen.old + seen.new > 0 },
      none('faults after a kill, a power cut or the next start', seen.faults),
      none('finished edits that a power cut took', lost),
    ];
  } finally {
    await disk.unmount();
  }
}

async function cutAt({ thread, name, number }: Call, bench: Bench) {
  const { folder, root, disk } = bench;
  const attributes = layOut(root);
  const inject = `--inject=${name}:signal=KILL:when=${number}`;
  const wasKilled = await edit(thread, [`--trace=${name}`, inject], bench);
  const found = isEdited(root) ? 'new' : 'old';
  // One host continues from the state after the kill, the other from what reached the disk.
  const copy = `${folder}/killed`;
  rmSync(copy, { recursive: true, force: true });
  execFileSync('cp', ['-R', '--preserve=mode,ownership,xattr', root, copy]);
  await cutPower(disk);
  const faults: string[] = [];
  for (const [how, machine] of Object.entries({ kill: copy, 'power cut': root })) {
    const atOnce = faultsOf(machine, attributes);
    await keepOnce(machine, `${machine}/data`, EDIT);
    const all = new Set([...atOnce, ...faultsOf(machine, attributes), ...leftIn(machine)]);
    faults.push(...[...all].map((fault) => `after the ${how} ${fault}`));
  }
  return { found: wasKilled ? found : 'ended', faults } as const;
}

/** All file, descriptor and process calls of an uninterrupted edit. */
async function callsOf(thread: Call['thread'], bench: Bench): Promise<Call[]> {
  layOut(bench.root);
  await edit(thread, ['-y', '--trace=%file,%desc,%process'], bench);
  const lines = readFileSync(`${bench.folder}/trace`, 'utf8').match(/^\w+\(.*/gm) ?? [];
  const counts = new Map<string, number>();
  return lines.flatMap((line) => {
    const name = line.slice(0, line.indexOf('('));
    const number = (counts.get(name) ?? 0) + 1;
    counts.set(name, number);
    return IDLE.test(line) ? [] : [{ thread, name, number, changes: CHANGES.test(line) }];
  });
}

/** @returns whether it was killed before it finished */
async function edit(thread: Call['thread'], how: readonly string[], bench: Bench) {
  const env = { ...process.env, UV_THREADPOOL_SIZE: '1', UV_USE_IO_URING: '0' };
  const agent = spawn(process.execPath, [bench.program, bench.root], { env });
  const ended = once(agent, 'exit');
  const [files] = await Promise.race([once(agent.stdout, 'data'), ended]);
  const traced = String(thread === 'main' ? agent.pid : files);
  const tracer = spawn('strace', ['-o', `${bench.folder}/trace`, ...how, '-p', traced]);
  const detached = once(tracer, 'exit');
  // Wait for strace to attach.
  await once(tracer.stderr, 'data');
  agent.stdin.on('error', () => undefined).end();
  const [[code, signal]] = await Promise.all([ended, detached]);
  if (signal === null) throw new Error(`the agent has ended by itself, with ${code}`);
  return signal === 'SIGKILL';
}

async function cutPower(disk: LoopDisk): Promise<void> {
  disk.cutPower();
  await disk.unmount();
  mount(disk);
}

/** By default ext4 tolerates a rename without a preceding fsync; other file systems do not. */
function mount(disk: LoopDisk): void {
  disk.mount();
  execFileSync('mount', ['-o', 'remount,noauto_da_alloc', disk.mountPoint]);
}
