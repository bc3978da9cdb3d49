import type { DetectorRun } from '@/agent/monitoring/detection/detection';
import type { DetectorDescriptor, GroupChange } from '@/common/monitoring/detection';
import type { LocalApi } from './local-api';
import { type Handlers, type Route, routesOf } from './route';

const run = (api: LocalApi, name: string) => api.runDetectors(name === '' ? undefined : name);

export const DETECTION_HANDLERS = {
  detectors: (api) => api.detectors(),
  runDetectors: run,
  explainDetector: (api, name) => api.explainDetector(name),
  memberships: (api) => api.memberships(),
  groupHistory: (api) => api.groupHistory(),
  addGroup: (api, group) => ({ changed: api.configureGroup('add', group) }),
  removeGroup: (api, group) => ({ changed: api.configureGroup('remove', group) }),
} satisfies Handlers<'detection'>;

/** Detector and group routes: native under `/v1`, and compatible with the original OpsBro. */
export const DETECTION_ROUTES: readonly Route[] = [
  ...routesOf('detection', DETECTION_HANDLERS),
  {
    method: 'GET',
    path: /^\/agent\/detectors$/,
    answer: (api) => api.detectors().map(originalDetector),
  },
  {
    method: 'GET',
    path: /^\/agent\/detectors\/state$/,
    answer: (api) => detectedGroups(api),
  },
  {
    method: 'GET',
    path: /^\/agent\/detectors\/run(?:\/([^/]+))?$/,
    answer: async (api, name) => originalRuns(await run(api, name)),
  },
  {
    method: 'GET',
    path: /^\/agent\/detectors\/history$/,
    answer: (api) => originalHistory(api.groupHistory(), api),
  },
  {
    method: 'POST',
    path: /^\/agent\/parameters\/add\/groups\/([^/]+)$/,
    answer: (api, group) => api.configureGroup('add', group),
  },
  {
    method: 'POST',
    path: /^\/agent\/parameters\/remove\/groups\/([^/]+)$/,
    answer: (api, group) => api.configureGroup('remove', group),
  },
];

function originalDetector({ id, pack, level, condition, groups, intervalMs }: DetectorDescriptor) {
  return {
    name: id,
    pack_name: pack,
    pack_level: level,
    apply_if: condition,
    add_groups: groups,
    interval: `${intervalMs / 1_000}s`,
  };
}

function detectedGroups(api: LocalApi): string[] {
  const detected = api.memberships().filter(({ detector }) => detector !== '');
  return [...new Set(detected.map(({ group }) => group))].sort();
}

function originalRuns(runs: readonly DetectorRun[]) {
  return Object.fromEntries(
    runs.map(({ card, added }) => [
      card.id,
      { matched: card.state === 'matched', groups: card.gives, new_groups: added },
    ]),
  );
}

/** Changes grouped by second, oldest first. */
function originalHistory(changes: readonly GroupChange[], api: LocalApi) {
  const { nodeId: uuid, hostname, name } = api.info();
  const bySecond = new Map<number, object[]>();
  for (const { atMs, change, group } of changes) {
    const date = Math.floor(atMs / 1_000);
    const type = change === 'added' ? 'group-add' : 'group-remove';
    const event = { type, name: hostname, display_name: name, uuid, group };
    bySecond.set(date, [...(bySecond.get(date) ?? []), event]);
  }
  return [...bySecond].map(([date, entries]) => ({ date, entries }));
}
