/**
 * Time from SIGKILL of the leader to the next committed write, with three voters and default
 * settings: OpsBro beside etcd (Debian's etcd-server).
 *
 *     npm run bench -- failover [rounds]
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import v8Flags from '@/agent/v8-flags.json';
import { AgentZone } from '../agent/cli/agent-zone';
import { percentile } from './percentile';

const VOTERS = ['a', 'b', 'c'];
const rounds = Number(process.argv[2] ?? 11);

interface Cluster {
  /** Rejects until all voters follow one leader. */
  leader(): Promise<string>;
  write(voter: string): Promise<unknown>;
  kill(voter: string): Promise<void>;
  start(voter: string): Promise<void>;
}

async function retry<T>(work: () => Promise<T>): Promise<T> {
  const deadlineMs = performance.now() + 60_000;
  for (;;) {
    try {
      return await work();
    } catch (error) {
      if (performance.now() > deadlineMs) throw error;
      await sleep(20);
    }
  }
}

async function startOpsbro(zone: AgentZone): Promise<Cluster> {
  for (const voter of VOTERS) await zone.add(voter, { raft: { enabled: true } });
  await zone.converged();
  await zone.run('a', 'raft', 'bootstrap', ...VOTERS);
  const lease = { name: 'bench', holder: 'bench', owner: 'bench', limit: 1, ttlMs: 3_000 };
  return {
    async leader() {
      const { leader, failureTolerance } = await zone.client('a').modules.raft();
      if (!leader || failureTolerance !== 1) throw new Error('OpsBro has no stable leader.');
      return leader.name;
    },
    write: (voter) => zone.client(voter).modules.lock({ op: 'acquire', ...lease }),
    kill: (voter) => zone.kill(voter),
    start: (voter) => zone.start(voter),
  };
}

async function startEtcd(zone: AgentZone, children: Map<string, ChildProcess>): Promise<Cluster> {
  const clientUrl = (voter: string) => `http://${zone.address(voter)}:22379`;
  const peerUrl = (voter: string) => `http://${zone.address(voter)}:22380`;
  async function call(voter: string, path: string, input: object) {
    // A write that was forwarded to the dead leader would otherwise wait for seconds.
    const signal = AbortSignal.timeout(100);
    const body = JSON.stringify(input);
    const response = await fetch(`${clientUrl(voter)}/v3/${path}`, {
      method: 'POST',
      body,
      signal,
    });
    if (!response.ok) throw new Error(await response.text());
    return response.json();
  }
  async function start(voter: string): Promise<void> {
    const options = [
      `--name=${voter}`,
      `--data-dir=${zone.path(`etcd-${voter}`)}`,
      `--listen-client-urls=${clientUrl(voter)}`,
      `--advertise-client-urls=${clientUrl(voter)}`,
      `--listen-peer-urls=${peerUrl(voter)}`,
      `--initial-advertise-peer-urls=${peerUrl(voter)}`,
      `--initial-cluster=${VOTERS.map((each) => `${each}=${peerUrl(each)}`)}`,
    ];
    const child = spawn('etcd', options, { stdio: 'ignore' });
    children.set(voter, child);
    await once(child, 'spawn');
  }
  for (const voter of VOTERS) await start(voter);
  return {
    async leader() {
      const all = await Promise.all(VOTERS.map((voter) => call(voter, 'maintenance/status', {})));
      const index = all.findIndex(({ header }) => all.every((s) => s.leader === header.member_id));
      return VOTERS[index] ?? Promise.reject(new Error('etcd has no stable leader.'));
    },
    write: (voter) => call(voter, 'kv/put', { key: 'YQ==', value: 'YQ==' }),
    async kill(voter) {
      const child = children.get(voter);
      if (child?.kill('SIGKILL')) await once(child, 'exit');
    },
    start,
  };
}

async function failoverMs(cluster: Cluster): Promise<number> {
  await retry(cluster.leader);
  await sleep(2_000);
  const leader = await retry(cluster.leader);
  const follower = leader === 'a' ? 'b' : 'a';
  await retry(() => cluster.write(follower));
  const startMs = performance.now();
  await cluster.kill(leader);
  await retry(() => cluster.write(follower));
  const elapsedMs = Math.round(performance.now() - startMs);
  await cluster.start(leader);
  return elapsedMs;
}

const zone = new AgentZone();
zone.built.nodeFlags = v8Flags;
zone.built.check('ok', 'summary: Always OK.\ncritical_if: "False"\n');
const children = new Map<string, ChildProcess>();
try {
  const subjects = [
    { name: 'OpsBro', cluster: await startOpsbro(zone), times: [] as number[] },
    { name: 'etcd', cluster: await startEtcd(zone, children), times: [] as number[] },
  ];
  for (let round = 0; round < rounds; round++) {
    for (const { cluster, times } of subjects) times.push(await failoverMs(cluster));
  }
  console.info(`Failover in ms, ${rounds} rounds, load ${loadavg()[0]?.toFixed(1)}`);
  console.table(
    subjects.map(({ name, times }) => ({
      name,
      median: percentile(times, 0.5),
      max: percentile(times, 1),
    })),
  );
} finally {
  for (const child of children.values()) child.kill('SIGKILL');
  zone.built.end();
}
