import { z } from 'zod';
import { type CheckState, RESULT_STATES } from '@/common/base/check-state';
import { AppError } from '@/common/base/errors';
import { parseJson } from '@/common/base/json';
import type { CheckHistoryEntry, CheckReport } from '@/common/monitoring/check-report';
import type { LocalApi } from './local-api';
import { originalServices } from './role-routes';
import { type Handlers, parseBody, type Route, routesOf } from './route';

const submissionBody = z.strictObject({
  state: z.enum(RESULT_STATES),
  output: z.string().max(4_096).default(''),
});

const heartbeat = submissionBody.pick({ output: true });

export const CHECK_HANDLERS = {
  checks: (api) => api.checks(),
  check: (api, name) => api.check(name),
  checkHistory: (api) => api.checkHistory(),
  itemHistory: (api, name) => api.itemHistory(name),
  forgetItem: (api, name) => api.forgetItem(name),
  explainCheck: (api, name) => api.explainCheck(name),
  runCheck: (api, name) => api.runCheck(name),
} satisfies Handlers<'checks'>;

/**
 * Check routes: native under `/v1`, and compatible with the original OpsBro. Its specification uses
 * `/agent` where its code uses `/monitoring`, so both are served.
 */
export const CHECK_ROUTES: readonly Route[] = [
  ...routesOf('checks', CHECK_HANDLERS),
  {
    method: 'POST',
    path: /^\/v1\/checks\/([^/]+)\/result$/,
    answer: (api, name, body) =>
      api.submitResult(name, parseBody(submissionBody, body, RESULT_FORM)),
  },
  {
    method: 'POST',
    path: /^\/v1\/checks\/([^/]+)\/heartbeat$/,
    answer: (api, name, body) =>
      api.submitResult(name, {
        state: 'ok',
        ...parseBody(heartbeat, body || '{}', HEARTBEAT_FORM),
      }),
  },
  ...['v1', 'monitoring', 'agent'].flatMap((folder): Route[] => {
    const path = new RegExp(`^/${folder}/checks/([^/]+)$`);
    return [
      { method: 'PUT', path, answer: (api, name, body) => api.defineCheck(name, parseJson(body)) },
      {
        method: 'DELETE',
        path,
        answer: async (api, name) => ({ removed: await api.removeCheck(name) }),
      },
    ];
  }),
  {
    method: 'GET',
    path: /^\/monitoring\/state$/,
    answer: originalState,
  },
  { method: 'GET', path: /^\/(?:monitoring|agent)\/state\/([^/]+)$/, answer: stateOf },
  {
    method: 'GET',
    path: /^\/(?:monitoring|agent)\/checks$/,
    answer: (api) => originalChecks(api.checks()),
  },
  {
    method: 'GET',
    path: /^\/(?:monitoring|agent)\/checks\/([^/]+)$/,
    answer: (api, name) => originalCheck(api.check(name)),
  },
  {
    method: 'GET',
    path: /^\/monitoring\/history\/checks$/,
    answer: (api) => originalHistory(api.checkHistory()),
  },
];

const RESULT_FORM = `{"state": "${RESULT_STATES.join('|')}", "output": "…"}`;
/** The maximum length of a requested name in a response. */
const ASKED_LENGTH = 60;
const HEARTBEAT_FORM = 'nothing, or {"output": "…"}';

function originalState(api: LocalApi) {
  return {
    checks: originalChecks(api.checks().filter(({ applies }) => applies)),
    services: originalServices(api),
  };
}

/** The original reads other nodes' checks from the shared store; here the server holds them. */
function stateOf(api: LocalApi, asked: string) {
  const { nodeId, name, hostname, uplink } = api.info();
  if ([nodeId, name, hostname].includes(asked)) return originalState(api);
  const page =
    uplink.serverUrl === null
      ? 'GET /monitoring/state on that agent'
      : new URL(
          `/nodes/${encodeURIComponent(asked.slice(0, ASKED_LENGTH))}/checks`,
          uplink.serverUrl,
        ).href;
  throw new AppError(
    'NOT_FOUND',
    `Checks of ${asked.slice(0, ASKED_LENGTH)} are not stored on this node (${nodeId}). See ${page}.`,
  );
}

/** The original has no ID for states that it lacks. */
const STATE_IDS: Record<CheckState, number> = {
  ok: 0,
  warning: 1,
  critical: 2,
  unknown: 3,
  pending: 3,
  stale: 3,
};

function originalChecks(reports: readonly CheckReport[]) {
  return Object.fromEntries(reports.map((report) => [report.id, originalCheck(report)]));
}

function originalCheck(report: CheckReport) {
  return {
    name: report.id,
    display_name: report.summary,
    pack_name: report.pack,
    pack_level: report.level,
    state: report.applies ? report.state : 'not-eligible',
    state_id: STATE_IDS[report.applies ? report.state : 'unknown'],
    output: report.applies ? report.output : report.reason,
    last_check: report.lastResultMs === null ? 0 : Math.floor(report.lastResultMs / 1_000),
    interval: `${report.intervalMs / 1_000}s`,
  };
}

/** State changes grouped by second, oldest first. */
function originalHistory(entries: readonly CheckHistoryEntry[]) {
  const bySecond = new Map<number, object[]>();
  for (const entry of entries) {
    if (entry.kind !== 'state') continue;
    const date = Math.floor(entry.atMs / 1_000);
    const { check, from, to, output } = entry;
    const event = { type: 'check-state', name: check, old_state: from, state: to, output };
    bySecond.set(date, [...(bySecond.get(date) ?? []), event]);
  }
  return [...bySecond].map(([date, ofSecond]) => ({ date, entries: ofSecond }));
}
