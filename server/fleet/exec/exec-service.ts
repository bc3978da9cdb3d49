import { randomBytes } from 'node:crypto';
import type { Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import {
  commandText,
  type ExecPlan,
  type ExecTarget,
  type LogTask,
  resultText,
} from '@/common/fleet/exec';
import {
  type ExecRunView,
  type ExecStart,
  nodeModules,
  reportedModules,
  type TargetAllowlist,
} from '@/common/fleet/exec-view';
import type { EvidenceLog } from '@/common/monitoring/check-evidence';
import { legacyRefusalCode } from '@/common/monitoring/legacy-meaning';
import { ExecRun } from '@/common/node/exec-run';
import type { ServerIdentity } from '@/server/access/identity/server-identity';
import type { Database } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import { authorise, type Call } from '@/server/platform/policy';
import { createRateLimit } from '@/server/platform/rate-limit';
import { bySchema, parseResponse } from '@/server/platform/requests/parse-response';
import type { RequestNode } from '@/server/platform/requests/request-service';
import { findCapturedLog } from './captured-log-queries';
import { findContainerAgents, findTargets } from './target-queries';

export interface ExecServiceDeps {
  readonly database: Database;
  readonly ask: RequestNode;
  readonly audit: Pick<AuditService, 'recordAlone'>;
  readonly identity: Pick<ServerIdentity, 'sign'>;
  readonly clock: Clock;
  readonly log: Log;
}

export type ExecService = ReturnType<typeof createExecService>;

type Run = Omit<ExecRunView, 'groups' | 'isFinished'> & { run: ExecRun; isFinished: boolean };

const RUNS_MAX = 20;

const ALLOWLISTS_MAX = 50;

/** Signs and coordinates runs. Their output stays in this process; the audit log has the outcome. */
export function createExecService({ database, ask, audit, identity, clock, log }: ExecServiceDeps) {
  const runs = new Map<string, Run>();
  const limit = createRateLimit(clock, { turns: 60, windowMs: 60_000 });

  const begin = (plan: ExecPlan, by: Actor) =>
    new ExecRun(plan, {
      clock,
      by: `${by.user.name} (server)`.slice(0, 200),
      sign: (bytes) => identity.sign(bytes),
      call: (nodeId, call) => ask(nodeId, { ask: 'exec', call }),
    });

  /** @throws {AppError} FORBIDDEN without the exec permission */
  function permit(by: Actor, type: Call['type']): void {
    authorise({ role: 'operator', grant: 'exec' }, by, { path: 'exec', type }, clock.wallMs());
  }

  async function targetsOf(nodeIds: readonly string[]) {
    const targets = await findTargets(database, nodeIds);
    const missing = nodeIds.find((id) => !targets.some((target) => target.id === id));
    if (missing === undefined) return targets;
    throw new AppError('NOT_FOUND', `Node ${missing} not found or not active.`);
  }

  function find(id: string): Run {
    const run = runs.get(id);
    if (run !== undefined) return run;
    const reason = `A server keeps its last ${RUNS_MAX} runs until it restarts`;
    throw new AppError('NOT_FOUND', `Run not found. ${reason}; see the audit log.`);
  }

  function makeRoom(): void {
    if (runs.size < RUNS_MAX) return;
    const oldest = [...runs.values()].find(({ isFinished }) => isFinished);
    if (oldest === undefined) throw new AppError('BUSY', `${RUNS_MAX} runs are in progress.`);
    runs.delete(oldest.id);
  }

  async function recordOutcome(entry: Run, by: Actor): Promise<void> {
    await entry.run.finished;
    const results = entry.run.groups().map((group) => `${group.nodes.length} ${resultText(group)}`);
    const target = { target: `exec:${entry.id}`, targetName: entry.command };
    await audit
      .recordAlone({ by, action: 'exec.finish', ...target, after: { results } })
      .catch((error) => log.error('cannot audit a run', { reason: messageOf(error) }));
    entry.isFinished = true;
  }

  return {
    targets: (expression: string) => findTargets(database, expression),

    async allowlists(expression: string, by: Actor): Promise<TargetAllowlist[]> {
      permit(by, 'query');
      limit.take(by.user.id);
      const targets = await findTargets(database, expression);
      return readAllowlists(ask, targets, await findContainerAgents(database));
    },

    /** The run is audited before any node receives it. */
    async start({ nodeIds, words, ...options }: ExecStart, by: Actor): Promise<{ id: string }> {
      permit(by, 'mutation');
      limit.take(by.user.id);
      const targets = await targetsOf(nodeIds);
      const [id, command] = [randomBytes(12).toString('hex'), commandText(words)];
      const nodes = targets.slice(0, 50).map(({ name }) => name);
      makeRoom();
      await audit.recordAlone({
        by,
        action: 'exec.start',
        target: `exec:${id}`,
        targetName: command,
        after: { command, nodeCount: targets.length, nodes, ...options },
      });
      const run = begin({ task: { kind: 'command', words }, targets, ...options }, by);
      const entry = {
        id,
        command,
        by: by.user.name,
        startedMs: clock.wallMs(),
        run,
        isFinished: false,
      };
      runs.set(id, entry);
      void recordOutcome(entry, by);
      return { id };
    },

    list(by: Actor) {
      permit(by, 'query');
      return [...runs.values()].reverse().map(({ run: _run, ...summary }) => summary);
    },

    get(id: string, by: Actor): ExecRunView {
      permit(by, 'query');
      const { run, ...summary } = find(id);
      return { ...summary, groups: run.groups() };
    },

    async cancel(id: string, by: Actor): Promise<void> {
      permit(by, 'mutation');
      const { run, command } = find(id);
      run.cancel();
      await audit.recordAlone({
        by,
        action: 'exec.cancel',
        target: `exec:${id}`,
        targetName: command,
      });
    },

    /** @throws {AppError} CONFLICT with the reason if the node does not return the log */
    async logs(nodeId: string, query: Omit<LogTask, 'kind'>, by: Actor) {
      permit(by, 'query');
      limit.take(by.user.id);
      const targets = await targetsOf([nodeId]);
      if (query.source !== '') {
        const target = { target: `node:${nodeId}`, targetName: targets[0]?.name ?? '' };
        await audit.recordAlone({ by, action: 'logs.read', ...target, after: query });
      }
      const task = { kind: 'log', ...query } as const;
      const run = begin(
        { task, targets, batchSize: 1, stopOnFailure: false, timeoutMs: 20_000 },
        by,
      );
      await run.finished;
      const [result] = run.groups();
      if (result?.state === 'ok') return { text: result.stdout, note: result.stderr };
      throw new AppError(
        'CONFLICT',
        result?.reason || result?.stderr || 'Reading the log timed out.',
        { reasonCode: result?.reasonCode ?? legacyRefusalCode(result?.reason ?? '') },
      );
    },

    async capturedLog(evidenceId: string, by: Actor): Promise<EvidenceLog> {
      permit(by, 'query');
      limit.take(by.user.id);
      const found = await findCapturedLog(database, evidenceId);
      if (found === undefined)
        throw new AppError('NOT_FOUND', `Captured log ${evidenceId} not found.`);
      const target = { target: `node:${found.nodeId}`, targetName: found.nodeName };
      await audit.recordAlone({
        by,
        action: 'logs.read',
        ...target,
        after: { source: found.log.source, evidenceId },
      });
      return found.log;
    },

    modules: async (nodeId: string) =>
      parseResponse(await ask(nodeId, { ask: 'modules' }), bySchema(nodeModules)),
  };
}

/** Asks the first targets what they allow. The allowlist of one that does not respond is unknown. */
function readAllowlists(
  ask: RequestNode,
  targets: readonly ExecTarget[],
  containerAgents: ReadonlySet<string>,
): Promise<TargetAllowlist[]> {
  return Promise.all(
    targets.slice(0, ALLOWLISTS_MAX).map(async (target) => {
      if (containerAgents.has(target.id)) return { ...target, allow: [], isInContainer: true };
      const response = await ask(target.id, { ask: 'modules' }).catch(() => null);
      const { data } = reportedModules.safeParse(response);
      const isOff = data?.modules.some(({ name, state }) => name === 'exec' && state !== 'running');
      return { ...target, allow: isOff ? [] : (data?.allowedCommands ?? null) };
    }),
  );
}
