import { type SilenceEdit, silenceEdit } from '@/common/alerting/silence';
import type { Clock } from '@/common/base/clock';
import { ALREADY_EXISTS, AppError } from '@/common/base/errors';
import type { PatchRun, StoredHost } from '@/common/patching/patch-run';

export interface Silences {
  create(edit: SilenceEdit, by: 'server', id: string): Promise<unknown>;
  end(id: string, by: 'server'): Promise<void>;
}

type Turn = readonly [run: PatchRun, host: Pick<StoredHost, 'nodeId' | 'attempt'>];

/** Both calls can be repeated. */
export interface TurnMaintenance {
  start(...turn: Turn): Promise<void>;
  end(...turn: Turn): Promise<void>;
}

/** The phases after the drain began that may each last for the plan's timeout. */
const WAITS = 4;

/** Puts a host in maintenance for one attempt. It expires even if the run never continues. */
export function turnMaintenance(silences: Silences, clock: Clock): TurnMaintenance {
  const idOf = (...[run, { nodeId, attempt }]: Turn) => `patch-${run.id}-${attempt}-${nodeId}`;
  return {
    async start(run, host) {
      const { drainMs, holdMs, installTimeoutMs, timeoutMs } = run.plan;
      const edit = silenceEdit.parse({
        kind: 'maintenance',
        matcher: { nodeIds: [host.nodeId] },
        reason: `Patch run ${run.id} by ${run.author}`,
        startsMs: clock.wallMs(),
        durationMs: Math.max(60_000, drainMs + holdMs + installTimeoutMs + WAITS * timeoutMs),
      });
      await silences.create(edit, 'server', idOf(run, host)).catch((error: unknown) => {
        if (!AppError.is(error) || error.reasonCode !== ALREADY_EXISTS) throw error;
      });
    },
    end: (run, host) =>
      silences.end(idOf(run, host), 'server').catch((error: unknown) => {
        if (!AppError.is(error) || error.code !== 'NOT_FOUND') throw error;
      }),
  };
}
