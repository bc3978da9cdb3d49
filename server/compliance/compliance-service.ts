import { randomUUID } from 'node:crypto';
import type { Clock } from '@/common/clock';
import type { RulesCard } from '@/common/domain/compliance-told';
import {
  byNeed,
  type ComplianceGrouping,
  type ComplianceGroupRow,
  type ComplianceMatrix,
  type ComplianceOverview,
  NO_RULES,
  type RulePage,
  sumOfRules,
  type Waiver,
} from '@/common/domain/compliance-view';
import { WAIVER_MS_MAX, WAIVERS_MAX, type WaiverEdit } from '@/common/domain/waiver';
import { AppError } from '@/common/errors';
import type { AuditService } from '../audit/audit-service';
import type { Actor } from '../auth/actor';
import type { AskNode } from '../checks/check-questions';
import type { Database } from '../db/database';
import type { Bus } from '../live/bus';
import { changedNodes } from '../live/changed-nodes';
import type { DocumentStore } from '../monitoring/document-store';
import type { TimelineService } from '../timeline/timeline-service';
import type { TimelineStore } from '../timeline/timeline-store';
import { createComplianceStore } from './compliance-store';
import { driftCauses } from './drift-causes';
import { killSwitch } from './kill-switch';
import { findMatrix } from './matrix-store';
import { findRuleEvents, type RuleHistoryQuery } from './rule-event-store';
import { ruleFixes } from './rule-fixes';
import { countRules, findScores } from './score-store';
import { addWaiver, endWaiver, findNodeWaivers, findWaivers } from './waiver-store';

export interface ComplianceServiceDeps {
  readonly database: Database;
  readonly documents: Pick<DocumentStore, 'list'>;
  readonly audit: AuditService;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly ask: AskNode;
  readonly entries: Pick<TimelineStore, 'within' | 'add'>;
  readonly timeline: Pick<TimelineService, 'record'>;
}

/** Whether nodes are as their rules want them, and who answers for those that are not. */
export function createComplianceService(deps: ComplianceServiceDeps) {
  return {
    ...complianceReads(deps),
    ...waiverChanges(deps),
    ...ruleFixes(deps),
    ...killSwitch(deps),
    watch: changedNodes(deps, 'rules'),
  };
}

function complianceReads(deps: ComplianceServiceDeps) {
  const { database, documents, clock } = deps;
  const store = createComplianceStore(database);
  return {
    causes: driftCauses(deps, store),

    async overview(): Promise<ComplianceOverview> {
      const nowMs = clock.wallMs();
      const rows = await store.rules(nowMs);
      const days = await findScores(database, 'all', nowMs);
      return {
        counts: sumOfRules(rows),
        days: days.get('') ?? [],
        rows: rows.sort(byNeed),
        files: await store.heads(),
      };
    },

    /** The least kept first. */
    async groups(by: ComplianceGrouping): Promise<ComplianceGroupRow[]> {
      const nowMs = clock.wallMs();
      const counts = await countRules(database, by, nowMs);
      const days = await findScores(database, by, nowMs);
      const rows = [...counts].map(([key, counts]) => {
        return { key, counts, days: days.get(key) ?? [] };
      });
      return rows.sort((one, other) => byNeed(one, other) || one.key.localeCompare(other.key));
    },

    matrix: (): Promise<ComplianceMatrix> => findMatrix(database, clock.wallMs()),

    /** @throws {AppError} NOT_FOUND for a rule that no node has */
    async rule(rules: string, rule: string): Promise<RulePage> {
      const nowMs = clock.wallMs();
      const definition = await store.definition(rules, rule);
      if (definition === undefined) {
        throw new AppError('NOT_FOUND', `No node has a rule ${rule} in ${rules}.`);
      }
      const all = await store.rules(nowMs);
      const found = all.find((one) => one.rules === rules && one.rule === rule);
      const members = await store.members(rules, rule, nowMs);
      const waivers = await findWaivers(database, nowMs, rules);
      return {
        ...{ rules, rule, members, ...definition, counts: found?.counts ?? NO_RULES },
        waivers: waivers.filter((waiver) => ['', rule].includes(waiver.rule)),
      };
    },

    history: (query: RuleHistoryQuery) => findRuleEvents(database, query),

    /** Every file of rules that a node has, as it told them. */
    onNode: (nodeId: string): Promise<readonly RulesCard[]> => documents.list(nodeId, 'rules'),

    waivers: (): Promise<Waiver[]> => findWaivers(database, clock.wallMs()),
  };
}

function waiverChanges({ database, audit, clock, bus }: ComplianceServiceDeps) {
  return {
    /** @throws {AppError} INVALID for one that is over already, or never ends; CONFLICT for too many */
    async waive(edit: WaiverEdit, by: Actor): Promise<{ readonly id: string }> {
      const nowMs = clock.wallMs();
      if (edit.expiresMs <= nowMs || edit.expiresMs > nowMs + WAIVER_MS_MAX) {
        throw new AppError(
          'INVALID',
          'A waiver ends within a year; expected a later day, up to then.',
        );
      }
      const id = randomUUID();
      await database.transaction(async (sql) => {
        const others = (await findNodeWaivers(sql, nowMs, edit.nodeId)).get(edit.nodeId) ?? [];
        if (others.length >= WAIVERS_MAX) {
          const message = `${WAIVERS_MAX} waivers hold there already; end some, or waive a whole file of rules.`;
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
        if (ended === undefined) throw new AppError('NOT_FOUND', 'This waiver is over already.');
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
