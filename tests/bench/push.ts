/**
 * Deploys packs to simulated hosts that verify, fetch and confirm like agents, without disk writes.
 * Measures the time from push to last confirmation, at once and in waves; a fleet-wide preview; and
 * a long revision history.
 *
 *     npm run bench -- push --agents 1000 --revisions 10000
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { type ConsoleClient, createConsoleClient } from '@/server/api/console/console-client';
import { type BenchServer, startBenchServer } from './bench-server';
import { percentile } from './percentile';
import { cpuSeconds, memoryBytes } from './process-meter';
import type { PackFleetLook, PackFleetRequest } from './push/pack-fleet-program';

const { values } = parseArgs({
  options: {
    agents: { type: 'string', default: '1000' },
    revisions: { type: 'string', default: '10000' },
    files: { type: 'string', default: '50' },
  },
});

type Api = ConsoleClient['api'];

const scope = 'global';
const LOOK_MS = 100;
const CONNECT_MS_MAX = 300_000;
const PUSH_MS_MAX = 300_000;
const HOLD_MS = 1_000;
const MIB = 1_048_576;
/** Number of first and last revisions to compare. */
const ENDS = 200;

async function main(): Promise<void> {
  const work = mkdtempSync(join(tmpdir(), 'opsbro-bench-push-'));
  const server = await startBenchServer(work);
  const { api } = createConsoleClient(join(work, 'server'), 'bench');
  try {
    await pushToFleet(server, api);
    await pushMany(server, api);
  } finally {
    await server.stop();
    rmSync(work, { recursive: true, force: true });
  }
}

async function pushToFleet(server: BenchServer, api: Api): Promise<void> {
  const program = fileURLToPath(new URL('./push/pack-fleet-program.ts', import.meta.url));
  const fleet = fork(program, [values.agents], { execArgv: process.execArgv });
  const ask = async (request: PackFleetRequest) => {
    const answered = once(fleet, 'message');
    fleet.send(request);
    return (await answered)[0] as PackFleetLook;
  };
  try {
    const [publicKeys] = (await once(fleet, 'message')) as [readonly string[]];
    await server.admitAll(
      publicKeys.map((key, at) => ({
        publicKey: Buffer.from(key, 'base64'),
        hostname: `push-${at}`,
      })),
    );
    await ask({ kind: 'connect', url: server.url, serverKey: server.serverKey });
    const isConnected = async () => (await ask({ kind: 'look' })).connected === publicKeys.length;
    await until('all are connected', isConnected, CONNECT_MS_MAX);
    for (const waves of [undefined, ['1', '10%', 'all']]) {
      await measured(server, `push to ${waves?.join(', ') ?? 'all at once'}`, async () => {
        const revision = await push(api, `to ${waves}`, waves);
        await until('all run it', () => isEverywhere(api, revision), PUSH_MS_MAX);
      });
      const { bytes, orders, verifyMs, hashMs } = await ask({ kind: 'look' });
      const each = (spent: number) => (spent / Math.max(1, orders)).toFixed(2);
      say(
        `  ${Math.round(bytes / Math.max(1, orders) / 1_024)} KiB an agent; signature ${each(verifyMs)} ms, hashes ${each(hashMs)} ms`,
      );
    }
    // Other pushes are blocked while the last wave is observed.
    const isOver = async () => (await api.rollouts.list.query({ scope }))[0]?.state === 'done';
    await until('the roll-out is over', isOver, PUSH_MS_MAX);
    await measured(server, 'preview', async () => {
      const { revision: base } = await api.packs.files.query({ scope });
      const changes = [{ path: 'bench/checks/c0.yaml', text: check('looked at') }];
      const { answers, silent } = await api.packs.preview.mutate({ scope, base, changes });
      const heard = answers.reduce((sum, { nodes }) => sum + nodes.length, 0);
      say(`  ${heard} nodes answered, ${silent.length} did not: ${silent[0]?.reason ?? ''}`);
    });
  } finally {
    fleet.kill('SIGKILL');
  }
}

/** Changes one file at a time, to simulate years of edits. */
async function pushMany(server: BenchServer, api: Api): Promise<void> {
  const tookMs: number[] = [];
  let { revision: base } = await api.packs.files.query({ scope });
  await measured(server, `${values.revisions} revisions`, async () => {
    for (let one = 0; one < Number(values.revisions); one++) {
      const path = `bench/checks/c${one % Number(values.files)}.yaml`;
      const changes = [{ path, text: check(`revision ${one}`) }];
      const startedMs = performance.now();
      const pushed = await api.packs.push.mutate({
        scope,
        base,
        changes,
        reason: `No. ${one}`,
        skipValidation: true,
      });
      tookMs.push(performance.now() - startedMs);
      base = pushed.revision;
    }
  });
  const median = (some: readonly number[]) => `${percentile(some, 0.5).toFixed(1)} ms`;
  say(
    `  a push: first ${ENDS} ${median(tookMs.slice(0, ENDS))}, last ${median(tookMs.slice(-ENDS))}`,
  );
  const calls = {
    history: () => api.packs.history.query({ scope }),
    'files of the first': () => api.packs.files.query({ scope, revision: 1 }),
    'first against last': () => api.packs.differences.query({ scope, from: 1, to: base }),
  };
  for (const [name, call] of Object.entries(calls)) {
    const times: number[] = [];
    for (let turn = 0; turn < 20; turn++) {
      const startedMs = performance.now();
      await call();
      times.push(performance.now() - startedMs);
    }
    say(`  ${name}: ${median(times)}`);
  }
}

async function push(api: Api, word: string, waves?: readonly string[]): Promise<number> {
  const { revision: base } = await api.packs.files.query({ scope });
  const changes = Array.from({ length: Number(values.files) }, (_, at) => {
    return { path: `bench/checks/c${at}.yaml`, text: check(`${word} ${at}`) };
  });
  const rollout = waves && { waves: [...waves], holdMs: HOLD_MS, awayMs: 0 };
  const wanted = { scope, base, changes, reason: word, ...(rollout && { rollout }) };
  return (await api.packs.push.mutate(wanted)).revision;
}

async function isEverywhere(api: Api, revision: number): Promise<boolean> {
  const nodes = await api.packs.nodes.query({ scope });
  return nodes.every((node) => node.revision === revision);
}

/** About a kilobyte, as most files of packs. */
function check(word: string): string {
  return `summary: ${word}\nwarning_if: 1 > 2\n# ${'why '.repeat(240)}\n`;
}

async function measured(server: BenchServer, what: string, act: () => Promise<void>) {
  const [startedMs, cpuBefore] = [performance.now(), cpuSeconds(server.pid)];
  await act();
  const seconds = ((performance.now() - startedMs) / 1_000).toFixed(1);
  const cpu = (cpuSeconds(server.pid) - cpuBefore).toFixed(1);
  const { rss } = memoryBytes(server.pid);
  say(`${what}: ${seconds} s, server ${cpu} s of a processor, ${Math.round(rss / MIB)} MB`);
}

async function until(what: string, isSo: () => Promise<boolean>, patienceMs: number) {
  const endMs = performance.now() + patienceMs;
  while (!(await isSo())) {
    if (performance.now() > endMs) throw new Error(`waited in vain until ${what}`);
    await sleep(LOOK_MS);
  }
}

function say(line: string): void {
  console.info(line);
}

await main();
process.exit();
