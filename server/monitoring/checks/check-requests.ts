import { z } from 'zod';
import { CHECK_STATES, type ResultState } from '@/common/base/check-state';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { CheckWhy } from '@/common/monitoring/check-view';
import { readExplanationParts } from '@/common/monitoring/reported-explanation';
import type { AgentRequest } from '@/common/protocol/agent-request';
import type { RequestNode } from '@/server/platform/requests/request-service';
import type { CheckStore, StoredCheckDetail } from './check-store';

export interface CheckRequestDeps {
  readonly checks: CheckStore;
  readonly clock: Clock;
  readonly ask: RequestNode;
}

/** A passive check result. */
export interface SubmittedCheck {
  readonly state: ResultState;
  readonly output: string;
}

/** The `CheckReport` fields used here. */
const reported = z.object({ state: z.enum(CHECK_STATES), output: z.string() });
type Reported = z.output<typeof reported>;
const explained = z.object({ report: reported, parts: z.unknown() });

/** Check operations that need a live agent. */
export function checkRequests({ checks, clock, ask }: CheckRequestDeps) {
  async function stored(nodeId: string, check: string): Promise<StoredCheckDetail> {
    const found = await checks.find(nodeId, check);
    if (found !== undefined) return found;
    throw new AppError('NOT_FOUND', `Check ${check} not found on node ${nodeId}.`);
  }

  return {
    /**
     * Explains a check's state with a live evaluation, falling back to the one stored when the
     * problem began.
     * @throws {AppError} NOT_FOUND
     */
    async explain(nodeId: string, check: string, item?: string): Promise<CheckWhy> {
      const found = await stored(nodeId, check);
      try {
        const answer = explained.safeParse(
          await ask(nodeId, { ask: 'explain-check', check, ...(item !== undefined && { item }) }),
        );
        const parts = readExplanationParts(answer.data?.parts);
        if (answer.success && parts !== undefined) {
          const { state, output } = answer.data.report;
          const live = { state, output, parts, atMs: clock.wallMs(), isLive: true, note: '' };
          return { ...live, ...meaningOf(found) };
        }
        return storedExplanationOf(found, 'The agent returned an invalid response.');
      } catch (error) {
        if (!AppError.is(error)) throw error;
        return storedExplanationOf(found, error.message);
      }
    },

    /**
     * Runs a scheduled check now. The result is also reported as usual.
     * @throws {AppError} NOT_FOUND, or the failure of the node request
     */
    run: (nodeId: string, check: string): Promise<Reported> =>
      done(nodeId, { ask: 'run-check', check }),

    /**
     * Submits a passive result to the agent, which owns the check's state. Results for offline
     * nodes are rejected.
     * @returns the new status, which a first failure may not change
     * @throws {AppError} NOT_FOUND; CONFLICT for an active or inapplicable check; or the request's
     *   failure
     */
    submit: (nodeId: string, check: string, result: SubmittedCheck): Promise<Reported> =>
      done(nodeId, { ask: 'tell-check', check, ...result }),

    /** @throws {AppError} NOT_FOUND; CONFLICT for a present item; or the request's failure */
    async forgetItem(nodeId: string, item: string): Promise<{ checks: string[] }> {
      const answer = z.array(z.string()).safeParse(await ask(nodeId, { ask: 'forget-item', item }));
      if (answer.success) return { checks: answer.data };
      throw new AppError('UNREACHABLE', 'The agent returned an invalid response.');
    },
  };

  async function done(
    nodeId: string,
    request: Extract<AgentRequest, { ask: 'run-check' | 'tell-check' }>,
  ): Promise<Reported> {
    await stored(nodeId, request.check);
    const answer = reported.safeParse(await ask(nodeId, request));
    if (answer.success) return answer.data;
    const text = 'The agent returned an invalid response.';
    throw new AppError('UNREACHABLE', text);
  }
}

function meaningOf({ row }: StoredCheckDetail): Pick<CheckWhy, 'traits' | 'worstItem'> {
  const { traits, items: [worst] = [] } = row;
  return traits === undefined ? {} : { traits, ...(worst && { worstItem: worst.name }) };
}

function storedExplanationOf(found: StoredCheckDetail, note: string): CheckWhy {
  const { row, explanation } = found;
  const parts = readExplanationParts(explanation) ?? [];
  return {
    state: row.state,
    output: row.output,
    parts,
    atMs: row.sinceMs,
    isLive: false,
    ...(row.deviceState !== undefined && { isDevice: true }),
    ...meaningOf(found),
    note,
  };
}
