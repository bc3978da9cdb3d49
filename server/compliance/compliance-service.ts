import { randomUUID } from 'node:crypto';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import {
  byLeastCompliant,
  type ComplianceGrouping,
  type ComplianceGroupRow,
  type ComplianceMatrix,
  type ComplianceOverview,
  NO_RULES,
  type ResultFilter,
  type RulePage,
  sumOfRules,
  type Waiver,
} from '@/common/compliance/compliance-view';
import type { GeneratorRow } from '@/common/compliance/generator-view';
import type { RulesDescriptor } from '@/common/compliance/reported-rules';
import { WAIVER_MS_MAX, WAIVERS_MAX, type WaiverEdit } from '@/common/compliance/waiver';
import type { Database } from '@/server/db/database';
import type { DocumentStore } from '@/server/fleet/nodes/document-store';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Bus } from '@/server/platform/live/bus';
import { changedNodes } from '@/server/platform/live/changed-nodes';
import type { RequestNode } from '@/server/platform/requests/request-service';
import type { TimelineService } from '@/server/platform/timeline/timeline-service';
import type { TimelineStore } from '@/server/platform/timeline/timeline-store';
import { createComplianceStore } from './compliance-store';
import { driftCauses } from './drift-causes';
import { findGenerators } from './generator-queries';
import { killSwitch } from './kill-switch';
import { findMatrix } from './matrix-store';
import { type RemediationDeps, remediation } from './remediation';
import { findRuleEvents, type RuleHistoryQuery } from './rule-event-store';
import { withTitles } from './rule-title-queries';
import { countRules, findScores } from './score-store';
import { addWaiver, endWaiver, findNodeWaivers, findWaivers } from './waiver-store';

export interface ComplianceServiceDeps extends Pick<RemediationDeps, 'isChangeRestricted'> {
  readonly database: Database;
  readonly documents: Pick<DocumentStore, 'list'>;
  readonly audit: AuditService;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly ask: RequestNode;
  readonly entries: Pick<TimelineStore, 'within' | 'add'>;
  readonly timeline: Pick<TimelineService, 'record'>;
}

/** Compliance status and waivers. */
export function createComplianceService(deps: ComplianceServiceDeps) {
  return {
    ...complianceReads(deps),
    ...waiverChanges(deps),
    ...remediation(deps),
    ...killSwitch(deps),
    watch: changedNodes(deps, 'rules'),
  };
}

function complianceReads(deps: ComplianceServiceDeps) {
  const { database, documents, clock } = deps;
  const store = createComplianceStore(database);
  return {
    causes: driftCauses(deps, store),

    async overview(filter: ResultFilter = {}): Promise<ComplianceOverview> {
      const { group = '' } = filter;
      const nowMs = clock.wallMs();
      const [rows, days, files, isInUse] = await Promise.all([
        store.rules(nowMs, filter),
        findScores(database, group === '' ? 'all' : 'group', nowMs),
        store.heads(),
        store.isInUse(),
      ]);
      return {
        counts: sumOfRules(rows),
        days: days.get(group) ?? [],
        rows: await withTitles(database, rows.toSorted(byLeastCompliant)),
        files,
        isInUse,
      };
    },

    isInUse: (): Promise<boolean> => store.isInUse(),

    /** Least compliant first. */
    async groups(by: ComplianceGrouping, filter: ResultFilter = {}): Promise<ComplianceGroupRow[]> {
      const nowMs = clock.wallMs();
      const counts = await countRules(database, by, nowMs, filter);
      const days = await findScores(database, by, nowMs);
      const rows = [...counts].map(([key, counts]) => {
        return { key, counts, days: days.get(key) ?? [] };
      });
      return rows.sort(
        (one, other) => byLeastCompliant(one, other) || one.key.localeCompare(other.key),
      );
    },

    async matrix(filter: ResultFilter = {}): Promise<ComplianceMatrix> {
      const matrix = await findMatrix(database, clock.wallMs(), filter);
      return { ...matrix, rows: await withTitles(database, matrix.rows) };
    },

    /** @throws {AppError} NOT_FOUND for a rule that no node has */
    async rule(rules: string, rule: string): Promise<RulePage> {
      const nowMs = clock.wallMs();
      const definition = await store.definition(rules, rule);
      if (definition === undefined) {
        throw new AppError('NOT_FOUND', `Rule ${rule} in ${rules} not found on any node.`);
      }
      const all = await store.rules(nowMs);
      const found = all.find((one) => one.rules === rules && one.rule === rule);
      const members = await store.members(rules, rule, nowMs);
      const waivers = await findWaivers(database, nowMs, rules);
      const [label = { rules, rule }] = await withTitles(database, [{ rules, rule }]);
      return {
        ...label,
        members,
        ...definition,
        counts: found?.counts ?? NO_RULES,
        waivers: waivers.filter((waiver) => ['', rule].includes(waiver.rule)),
      };
    },

    generators: (): Promise<GeneratorRow[]> => findGenerators(database, clock.wallMs()),

    history: (query: RuleHistoryQuery) => findRuleEvents(database, query),

    /** A node's reported rule files. */
    onNode: (nodeId: string): Promise<readonly RulesDescriptor[]> =>
      documents.list(nodeId, 'rules'),

    waivers: async (): Promise<Waiver[]> =>
      withTitles(database, await findWaivers(database, clock.wallMs())),
  };
}

function waiverChanges({ database, audit, clock, bus }: ComplianceServiceDeps) {
  return {
    /**
     * @throws {AppError} INVALID unless it ends within the next year; CONFLICT for too many
     */
    async waive(edit: WaiverEdit, by: Actor): Promise<{ readonly id: string }> {
      const nowMs = clock.wallMs();
      if (edit.expiresMs <= nowMs || edit.expiresMs > nowMs + WAIVER_MS_MAX) {
        throw new AppError('INVALID', 'The waiver expiry must be in the future and within a year.');
      }
      const id = randomUUID();
      await database.transaction(async (sql) => {
        const others = (await findNodeWaivers(sql, nowMs, edit.nodeId)).get(edit.nodeId) ?? [];
        if (others.length >= WAIVERS_MAX) {
          const message = `Limit of ${WAIVERS_MAX} active waivers reached. End some, or waive a whole rule set.`;
          throw new AppError('CONFLICT', message);
        }
        await addWaiver(sql, { ...edit, id, createdBy: by.user.name, createdMs: nowMs });
        const action = 'rule.waive';
        await audit.record(sql, { by, action, ...targetOf(edit), after: edit });
      });
      bus.publish({ kind: 'enforcement' });
      bus.publish({ kind: 'rules', nodeId: edit.nodeId });
      return { id };
    },

    /** @throws {AppError} NOT_FOUND */
    async endWaiver(id: string, by: Actor): Promise<void> {
      await database.transaction(async (sql) => {
        const ended = await endWaiver(sql, id, clock.wallMs());
        if (ended === undefined) throw new AppError('NOT_FOUND', 'This waiver has already ended.');
        await audit.record(sql, { by, action: 'rule.unwaive', ...targetOf(ended), before: { id } });
      });
      bus.publish({ kind: 'enforcement' });
      bus.publish({ kind: 'rules', nodeId: '' });
    },
  };
}

function targetOf({ rules, rule }: Pick<Waiver, 'rules' | 'rule'>) {
  return { target: `rule:${rules}/${rule}`, targetName: rule === '' ? rules : `${rules} ${rule}` };
}
