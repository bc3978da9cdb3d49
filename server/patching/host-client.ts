import { chunked } from '@/common/base/chunked';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { EXIT_BUSY, type ExecTarget } from '@/common/fleet/exec';
import { type PatchStatus, type PatchTask, patchStatus } from '@/common/fleet/patch';
import { ExecRun } from '@/common/node/exec-run';
import type { ServerIdentity } from '@/server/access/identity/server-identity';
import { bySchema, parseResponse } from '@/server/platform/requests/parse-response';
import type { RequestNode } from '@/server/platform/requests/request-service';

export interface HostClientDeps {
  readonly ask: RequestNode;
  readonly identity: Pick<ServerIdentity, 'sign'>;
  readonly clock: Clock;
}

/** The requests of a patch run. Each throws {AppError} UNREACHABLE or BUSY if a retry may succeed. */
export interface HostClient {
  status(nodeId: string, verify?: readonly string[]): Promise<PatchStatus>;
  /** Sends a step as a signed command, which the host records in its audit log. */
  perform(target: ExecTarget, task: PatchTask, by: string): Promise<void>;
  /** @returns what the node's generated files still wait for, or an empty string */
  syncGenerators(
    nodeId: string,
    about: { readonly nodeId: string; readonly isDraining: boolean; readonly ignore: string[] },
  ): Promise<string>;
  isReachable(nodeId: string): Promise<boolean>;
}

const ASKED_AT_ONCE = 50;
const STEP_TIMEOUT_MS = 45_000;
const STATUS = { timeoutMs: 10_000 };

export function createHostClient({ ask, identity, clock }: HostClientDeps): HostClient {
  return {
    async status(nodeId, verify) {
      const request = { ask: 'patch-status', ...(verify && { verify: [...verify] }) } as const;
      return parseResponse(await ask(nodeId, request, STATUS), bySchema(patchStatus));
    },

    async perform(target, task, by) {
      const run = new ExecRun(
        { task, targets: [target], batchSize: 1, stopOnFailure: true, timeoutMs: STEP_TIMEOUT_MS },
        {
          clock,
          by: by.slice(0, 200),
          sign: (bytes) => identity.sign(bytes),
          call: (nodeId, call) => ask(nodeId, { ask: 'exec', call }),
        },
      );
      await run.finished;
      const [{ state, exitCode, reason } = { state: 'lost', exitCode: null, reason: '' }] =
        run.groups();
      if (state === 'ok') return;
      // A refusal may be temporary: the agent is starting, is busy, or its clock is not set yet.
      const isFinal = state === 'failed' && exitCode !== EXIT_BUSY;
      throw new AppError(isFinal ? 'CONFLICT' : 'BUSY', reason || 'The request timed out.');
    },

    syncGenerators: async (nodeId, about) =>
      String(await ask(nodeId, { ask: 'sync-generators', ...about })),

    isReachable: (nodeId) =>
      ask(nodeId, { ask: 'presence' }, STATUS).then(
        () => true,
        (error) => AppError.is(error) && error.code !== 'UNREACHABLE',
      ),
  };
}

/** Limits how many nodes are asked at once. */
export async function inBatches<Item>(
  items: readonly Item[],
  work: (item: Item) => Promise<void>,
): Promise<void> {
  for (const batch of chunked(items, ASKED_AT_ONCE)) await Promise.all(batch.map(work));
}
