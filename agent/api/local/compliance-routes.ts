import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import { parseJson } from '@/common/base/json';
import {
  type ComplianceReport,
  type ComplianceState,
  differenceText,
  type RuleEvent,
  type RuleResult,
} from '@/common/compliance/compliance';
import { findReport } from '@/common/compliance/find-report';
import { type Handlers, type Route, routesOf } from './route';

export const COMPLIANCE_HANDLERS = {
  compliance: (api) => api.compliance(),
  complianceHistory: (api) => api.complianceHistory(),
  generators: (api) => api.generators(),
  generatorHistory: (api) => api.generatorHistory(),
  planGenerators: (api) => api.planGenerators(),
  runRules: (api, name, _body, query) => api.runRules(name, query.get('retry') ?? undefined),
  planRules: (api, name) => api.planRules(name === '' ? undefined : name),
  appliedChange: (api, id) => api.appliedChange(id),
  undoChange: async (api, id) => ({ change: await api.undoChange(id) }),
  pauseChanges: (api, _name, body) => ({ reason: api.pauseChanges(whyOf(body)) }),
  resumeChanges: (api) => ({ reason: api.pauseChanges(undefined) }),
} satisfies Handlers<'compliance'>;

/** Compliance routes: native under `/v1`, and compatible with the original OpsBro. */
export const COMPLIANCE_ROUTES: readonly Route[] = [
  ...routesOf('compliance', COMPLIANCE_HANDLERS),
  {
    method: 'GET',
    path: /^\/compliance\/state$/,
    answer: (api) =>
      Object.fromEntries(api.compliance().map((report) => [report.path, originalReport(report)])),
  },
  {
    method: 'GET',
    path: /^\/compliance\/history$/,
    answer: (api) => originalHistory(api.complianceHistory()),
  },
  {
    method: 'GET',
    path: /^\/(?:generators\/state|agent\/generators)$/,
    answer: (api) =>
      Object.fromEntries(api.generators().map((report) => [report.id, originalReport(report)])),
  },
  {
    method: 'GET',
    path: /^\/agent\/generators\/([^/]+)$/,
    answer: (api, name) => originalReport(findReport(api.generators(), name, 'Generator')),
  },
  {
    method: 'GET',
    path: /^\/generators\/history$/,
    answer: (api) => originalHistory(api.generatorHistory()),
  },
  {
    method: 'PUT',
    path: /^\/compliance\/launch$/,
    async answer(api, _name, body) {
      await api.runRules(body.trim());
      return true;
    },
  },
];

const pause = z.strictObject({ why: z.string().trim().min(1).max(500) });

function whyOf(body: string): string {
  const read = pause.safeParse(parseJson(body));
  if (read.success) return read.data.why;
  throw new AppError(
    'INVALID',
    'Expected {"why": "…"} as the body, with the user and the reason for the pause.',
  );
}

/** The original has no drift state: anything that it does not remediate is an error. */
const STATES: Readonly<Record<ComplianceState, string>> = {
  error: 'ERROR',
  drifted: 'ERROR',
  unknown: 'UNKNOWN',
  fixed: 'FIXED',
  pending: 'PENDING',
  compliant: 'COMPLIANT',
  'not-eligible': 'NOT-ELIGIBLE',
};

function originalReport({ summary, state, mode, level, pack, rules }: ComplianceReport) {
  return {
    name: summary,
    state: STATES[state],
    mode: mode === 'enforce' ? 'enforcing' : mode,
    pack_level: level,
    pack_name: pack,
    is_running: false,
    rules: rules.map((rule) => originalRule(rule, summary)),
  };
}

function originalRule({ name, type, state, differences, reason }: RuleResult, of: string) {
  const texts = [...differences.map(differenceText), ...(reason === '' ? [] : [reason])];
  const kind = { compliant: 'COMPLIANT', fixed: 'FIX' }[String(state)] ?? 'ERROR';
  return {
    name,
    type,
    state: STATES[state],
    infos: texts.map((text) => ({ state: kind, text })),
    compliance_name: of,
  };
}

/** Changes grouped by second, oldest first. */
function originalHistory(events: readonly RuleEvent[]) {
  const bySecond = new Map<number, object[]>();
  for (const { rules, rule, atMs, from, to, text } of events) {
    const date = Math.floor(atMs / 1_000);
    const event = {
      compliance_name: rules,
      name: rule,
      old_state: STATES[from],
      state: STATES[to],
    };
    bySecond.set(date, [...(bySecond.get(date) ?? []), { ...event, infos: [{ text }] }]);
  }
  return [...bySecond].map(([date, entries]) => ({ date, entries }));
}
