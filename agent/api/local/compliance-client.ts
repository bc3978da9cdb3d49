import type { ComplianceReport, PlannedRule } from '@/common/compliance/compliance';
import type { CallAgent, Remote } from './local-client';

/** Compliance operations over the agent's socket. Every call may throw {AppError}. */
export interface ComplianceClient
  extends Remote<'compliance' | 'complianceHistory' | 'generators' | 'generatorHistory'>,
    Remote<'planRules' | 'appliedChange' | 'undoChange' | 'pauseChanges'> {
  planGenerators(): Promise<readonly PlannedRule[]>;
  runRules(name: string, timeoutMs?: number): Promise<ComplianceReport>;
}

/** Package managers can be slow. */
const RUN_MS_MAX = 900_000;

export function createComplianceClient(call: CallAgent): ComplianceClient {
  const get = <Answer>(path: string) =>
    call<Answer>({ path, method: 'GET', timeoutMs: RUN_MS_MAX });
  const post = <Answer>(path: string) =>
    call<Answer>({ path, method: 'POST', timeoutMs: RUN_MS_MAX });
  return {
    compliance: () => get('/v1/compliance'),
    complianceHistory: () => get('/v1/history/compliance'),
    generators: () => get('/v1/generators'),
    generatorHistory: () => get('/v1/history/generators'),
    planGenerators: () => get('/v1/generators/plan'),
    runRules: (name, timeoutMs = RUN_MS_MAX) =>
      call({ path: `/v1/compliance/${encodeURIComponent(name)}/run`, method: 'POST', timeoutMs }),
    planRules: (name) =>
      get(name === undefined ? '/v1/plan' : `/v1/plan/${encodeURIComponent(name)}`),
    appliedChange: (id) => get(`/v1/changes/${encodeURIComponent(id)}/diff`),
    async undoChange(id) {
      const path = `/v1/changes/${encodeURIComponent(id)}/undo`;
      return (await post<{ change: string }>(path)).change;
    },
    async pauseChanges(why) {
      const path = '/v1/changes/pause';
      const { reason } = await (why === undefined
        ? call<{ reason: string }>({ path, method: 'DELETE' })
        : call<{ reason: string }>({ path, method: 'PUT', body: JSON.stringify({ why }) }));
      return reason;
    },
  };
}
