import type { Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import { formatPlural } from '@/common/base/format';
import {
  type EnforcedRules,
  enforcedRules,
  type ReportedChange,
  type ReportedPlan,
  reportedChange,
  reportedPlan,
} from '@/common/compliance/reported-plan';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import { authorise } from '@/server/platform/policy';
import type { RequestNode } from '@/server/platform/requests/request-service';
import { rulesSubject } from '@/server/platform/timeline/subjects';
import type { TimelineService } from '@/server/platform/timeline/timeline-service';
import type { NewEntry } from '@/server/platform/timeline/timeline-store';

export interface RemediationDeps {
  readonly ask: RequestNode;
  readonly audit: AuditService;
  readonly clock: Clock;
  readonly timeline: Pick<TimelineService, 'record'>;
  /** Whether deployments are frozen or need approval, which a fix must not bypass. */
  readonly isChangeRestricted: () => Promise<boolean>;
}

/** An agent responds within 45 s, even if the run continues. */
const ENFORCE_MS = 48_000;

/** Maximum length of the outcome in the timeline. */
const OUTCOME_LENGTH = 300;

/** Previews and runs remediation on a node. */
export function remediation({ ask, audit, clock, timeline, isChangeRestricted }: RemediationDeps) {
  return {
    /** @throws {AppError} NOT_FOUND, or the failure of the node request */
    async plan(nodeId: string, rules: string): Promise<ReportedPlan> {
      const answer = reportedPlan.safeParse(await ask(nodeId, { ask: 'plan-rules', rules }));
      if (answer.success) return answer.data;
      throw notUnderstood();
    },

    /** @throws {AppError} NOT_FOUND, or the failure of the node request */
    async change(nodeId: string, id: string): Promise<ReportedChange> {
      const answer = reportedChange.safeParse(await ask(nodeId, { ask: 'made-change', id }));
      if (answer.success) return answer.data;
      throw notUnderstood();
    },

    /**
     * Audits the request before sending it, and then its outcome.
     * @param rule fixes only this rule, even in an audit-only file
     * @throws {AppError} FORBIDDEN without the `enforce` grant; CONFLICT for audit-only rules; or
     *   the request's failure
     */
    async enforce(nodeId: string, rules: string, by: Actor, rule?: string): Promise<EnforcedRules> {
      const call = { path: 'compliance.enforce', type: 'mutation' } as const;
      authorise({ role: 'operator', grant: 'enforce', proven: true }, by, call, clock.wallMs());
      const target = { target: `node:${nodeId}`, targetName: rules };
      await audit.recordAlone({ by, action: 'rule.enforce', ...target, after: { rules, rule } });
      const ended = async (after: object, outcome: string, words: Outcome) => {
        await audit.recordAlone({ by, action: 'rule.enforced', ...target, after });
        const text = `ran remediation for ${rules}: ${outcome}`;
        const event = { nodeId, actor: by.user.name, text, subject: rulesSubject(rules) };
        await timeline.record({ ...event, ...words, kind: 'execution' });
      };
      try {
        const response = await ask(
          nodeId,
          rule === undefined
            ? { ask: 'enforce-rules', rules }
            : { ask: 'fix-rule', rules, rule, includesAudit: !(await isChangeRestricted()) },
          { timeoutMs: ENFORCE_MS },
        );
        const answer = enforcedRules.safeParse(response);
        if (!answer.success) throw notUnderstood();
        const states = answer.data.map(({ name, state }) => `${name}: ${state}`);
        await ended({ rules, states }, states.join(', ').slice(0, OUTCOME_LENGTH), {
          summary: `Ran the remediation of ${rules}`,
          detail: outcomeText(answer.data),
        });
        return answer.data;
      } catch (error) {
        const detail = messageOf(error).slice(0, OUTCOME_LENGTH);
        const summary = `The remediation of ${rules} failed`;
        await ended({ rules, refused: messageOf(error) }, detail, { summary, detail });
        throw error;
      }
    },
  };
}

type Outcome = Pick<NewEntry, 'summary' | 'detail'>;

function outcomeText(results: EnforcedRules): string {
  const applicable = results.filter(({ state }) => state !== 'not-eligible');
  if (applicable.length === 0) return 'no rule applies';
  const passing = applicable.filter(({ state }) => state === 'fixed' || state === 'compliant');
  const verb = passing.length === 1 ? 'passes' : 'pass';
  return `${passing.length} of ${formatPlural(applicable.length, 'rule')} ${verb}`;
}

function notUnderstood(): AppError {
  const text = 'The agent returned an invalid response.';
  return new AppError('UNREACHABLE', text);
}
