import { createParser, type inferParserType, parseAsString } from 'nuqs/server';
import { SEVERITIES, type Severity } from '@/common/alerting/alert';
import {
  INCIDENT_STATUSES,
  type IncidentQuery,
  type IncidentStatus,
} from '@/common/alerting/alert-query';
import { NODE_REF_LENGTH_MAX } from '@/common/base/node-ref';

/** Parses `critical,warning`, dropping unknown values. */
function someOf<T extends string>(all: readonly T[]) {
  return createParser<readonly T[]>({
    parse: (text) => all.filter((one) => text.split(',').includes(one)),
    serialize: (wanted) => wanted.join(','),
    eq: (one, other) => one.join() === other.join(),
  }).withDefault([]);
}

/** URL parameters. */
export const alertParams = {
  q: parseAsString.withDefault(''),
  group: parseAsString.withDefault(''),
  severity: someOf<Severity>(SEVERITIES),
  standing: someOf<IncidentStatus>(INCIDENT_STATUSES),
  node: parseAsString,
  check: parseAsString,
  after: parseAsString,
};

export type AlertParams = inferParserType<typeof alertParams>;

const OPEN_SHOWN = 200;
const LENGTH_MAX = { query: 128, group: 1_024, check: 200, node: NODE_REF_LENGTH_MAX, after: 128 };

export function openQueryOf(params: AlertParams): IncidentQuery {
  return { ...filterOf(params), standings: [...params.standing], limit: OPEN_SHOWN };
}

/** Clamps untrusted URL input to the allowed limits. */
function filterOf({ q, group, severity, node, check, after }: AlertParams) {
  return {
    query: q.trim().slice(0, LENGTH_MAX.query),
    group: group.trim().slice(0, LENGTH_MAX.group),
    severities: [...severity],
    ...(node === null ? {} : { nodeId: node.slice(0, LENGTH_MAX.node) }),
    ...(check === null ? {} : { check: check.slice(0, LENGTH_MAX.check) }),
    ...(after === null ? {} : { after: after.slice(0, LENGTH_MAX.after) }),
  };
}

/** Whether any filter is active. */
export function isFiltered({ q, group, severity, standing, node, check }: AlertParams): boolean {
  const words = [q, group, node ?? '', check ?? ''];
  return words.some((word) => word.trim() !== '') || severity.length + standing.length > 0;
}

export const NO_FILTER = {
  q: null,
  group: null,
  severity: null,
  standing: null,
  node: null,
  check: null,
  after: null,
};
