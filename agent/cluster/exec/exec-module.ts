import { randomBytes } from 'node:crypto';
import type { AgentConfig } from '@/agent/config/config';
import type { AgentModule } from '@/agent/platform/agent-module';
import { BoundedCache } from '@/common/base/bounded-cache';
import { AppError } from '@/common/base/errors';
import { commandTask, commandWords, EXEC_LIMITS, type JobStatus } from '@/common/fleet/exec';
import { fingerprintOf } from '@/common/node/ed25519';
import { ExecRun } from '@/common/node/exec-run';
import type { Cluster } from '../cluster';
import { readMasterKey } from '../master-key';
import { readKeyFileIfSound } from '../transport/key-file';
import type { ZonePeers } from '../zone-peers';
import { EXEC_TOPIC } from './exec-topic';
import { Executor, type ExecutorDeps, LOCAL_CALLER } from './executor';
import { selectTargets } from './select-targets';

export interface ExecModuleDeps extends Omit<ExecutorDeps, 'nodeId' | 'trustedKeys'> {
  readonly config: AgentConfig;
  readonly cluster: Cluster;
  readonly peers: ZonePeers;
  /** Fingerprints of the keys of this node's server. */
  serverKeys(): readonly string[];
}

const RUNS_MAX = 16;
const TIMEOUT_MS = 60_000;

/** Runs requests on this node, and coordinates those of the original's `/exec` route. */
export class ExecModule implements AgentModule {
  readonly #deps: ExecModuleDeps;
  readonly #executor: Executor;
  readonly #runs = new BoundedCache<string, { group: string; cmd: string; run: ExecRun }>(RUNS_MAX);

  constructor(deps: ExecModuleDeps) {
    const { config, peers } = deps;
    this.#deps = deps;
    const trustedKeys = () => {
      const master = readKeyFileIfSound(config.dataDirectory, peers.zone)?.masterKey;
      const server = config.answers === 'all' ? deps.serverKeys() : [];
      return master === undefined ? server : [fingerprintOf(master), ...server];
    };
    this.#executor = new Executor({ ...deps, nodeId: peers.selfId, trustedKeys });
  }

  handle(caller: string, body: unknown): JobStatus {
    return this.#executor.handle(caller === this.#deps.peers.selfId ? LOCAL_CALLER : caller, body);
  }

  /** @returns the run ID @throws {AppError} FORBIDDEN without `exec.masterKeyFile`; INVALID */
  startRun(group: string, cmd: string): string {
    const { config, cluster, peers, clock } = this.#deps;
    if (config.exec.masterKeyFile === '') {
      throw new AppError('FORBIDDEN', 'This route requires exec.masterKeyFile in agent.yaml.');
    }
    const task = commandTask.safeParse({ kind: 'command', words: commandWords(cmd) }).data;
    if (task === undefined) throw new AppError('INVALID', 'Expected a base64 command in ?cmd=.');
    const { publicKey, sign } = readMasterKey(config.exec.masterKeyFile, '');
    const targets = selectTargets(cluster.requireGossip().gossip.members(), peers.zone, group);
    const run = new ExecRun(
      {
        task,
        targets,
        batchSize: EXEC_LIMITS.targets,
        stopOnFailure: false,
        timeoutMs: TIMEOUT_MS,
      },
      {
        clock,
        by: `API of ${peers.nameOf(peers.selfId)}`,
        sign: (bytes) => ({ publicKey, signature: sign(bytes) }),
        call: (id, call) => peers.request(id, EXEC_TOPIC, call),
      },
    );
    const id = randomBytes(16).toString('hex');
    this.#runs.put(id, { group, cmd, run });
    return id;
  }

  /** In the original's format. @throws {AppError} NOT_FOUND */
  describeRun(id: string): object {
    const found = this.#runs.get(id);
    if (found === undefined) throw new AppError('NOT_FOUND', `Run ${id} not found.`);
    const { group, cmd, run } = found;
    const results = [...run.results].map(([{ id: uuid, name }, result]) => {
      const { exitCode: rc, stdout: output, stderr, reason, state: status } = result;
      const final = rc === null ? 'error' : 'done';
      const state = status === 'pending' || status === 'running' ? 'pending' : final;
      return [uuid, { node: { uuid, name }, state, status, rc, output, err: stderr + reason, cmd }];
    });
    return { cmd, group, nodes: results.map(([uuid]) => uuid), res: Object.fromEntries(results) };
  }

  status(): ReturnType<AgentModule['status']> {
    const { exec, logs } = this.#deps.config;
    const detail = `allowed commands: ${exec.allow.length}, log sources: ${Object.values(logs).flat().length}`;
    return { state: 'running', detail, counters: this.#executor.counters };
  }

  stop(): void {
    this.#executor.stop();
  }
}
