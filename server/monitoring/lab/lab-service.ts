import { z } from 'zod';
import type { Clock } from '@/common/base/clock';
import { machineText } from '@/common/base/machine-text';
import type { Explanation } from '@/common/expression/explain';
import type { FunctionDoc } from '@/common/expression/function-table';
import { reportedFunctions } from '@/common/expression/reported-functions';
import { readExplanation } from '@/common/monitoring/reported-explanation';
import { createRateLimit } from '@/server/platform/rate-limit';
import { bySchema, parseResponse } from '@/server/platform/requests/parse-response';
import type { RequestNode } from '@/server/platform/requests/request-service';

export interface LabServiceDeps {
  readonly clock: Clock;
  readonly ask: RequestNode;
}

export interface LabRequest {
  readonly nodeId: string;
  readonly expression: string;
  /** The pack that supplies `{{parameters.…}}`; empty for none. */
  readonly pack: string;
}

/** The per-user rate limit. A live page polls every few seconds. */
const EVALUATIONS = { turns: 120, windowMs: 60_000 };

const keys = z.array(machineText(400)).max(200);

/** Evaluates ad hoc expressions on nodes. */
export function createLabService({ clock, ask }: LabServiceDeps) {
  const limit = createRateLimit(clock, EVALUATIONS);
  return {
    /**
     * Evaluates an expression on a node and explains the result.
     * @throws {AppError} INVALID with the position; TOO_MANY; or the failure of the node request
     */
    async evaluate(
      { nodeId, expression, pack }: LabRequest,
      person: string,
    ): Promise<{ explanation: Explanation; atMs: number }> {
      limit.take(person);
      const answer = await ask(nodeId, { ask: 'evaluate', expression, pack });
      return { explanation: parseResponse(answer, readExplanation), atMs: clock.wallMs() };
    },

    /** The functions that the packs of a node add to the language. */
    async functions(nodeId: string): Promise<readonly FunctionDoc[]> {
      return parseResponse(await ask(nodeId, { ask: 'functions' }), bySchema(reportedFunctions));
    },

    /** Keys of collectors and parameters on a node that begin with the text. */
    async complete(nodeId: string, text: string, pack: string): Promise<string[]> {
      return parseResponse(await ask(nodeId, { ask: 'complete', text, pack }), bySchema(keys));
    },
  };
}
