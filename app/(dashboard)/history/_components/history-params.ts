import {
  createParser,
  type inferParserType,
  parseAsInteger,
  parseAsString,
  parseAsStringLiteral,
} from 'nuqs/server';
import type { HistoryFilter } from '@/common/admin/history-entry';
import { WALL_MS_MAX } from '@/common/base/moment';
import { NODE_REF_LENGTH_MAX } from '@/common/base/node-ref';
import { TIMELINE_TOPICS, type TimelineTopic } from '@/common/fleet/timeline';

/** Parses `rule,push` or `alerts`, dropping unknown values. */
const topics = createParser<readonly TimelineTopic[]>({
  parse: (text) =>
    TIMELINE_TOPICS.filter((topic) =>
      text.split(',').some((one) => one.replace(/s$/, '') === topic),
    ),
  serialize: (wanted) => wanted.join(','),
  eq: (one, other) => one.join() === other.join(),
});

/** URL parameters. */
export const historyParams = {
  q: parseAsString.withDefault(''),
  kind: topics.withDefault([]),
  node: parseAsString,
  service: parseAsString,
  check: parseAsString,
  group: parseAsString.withDefault(''),
  zone: parseAsString,
  about: parseAsStringLiteral(['cluster']),
  /** Milliseconds since the epoch. */
  from: parseAsInteger,
  to: parseAsInteger,
};

export type HistoryParams = inferParserType<typeof historyParams>;

/** Clamps untrusted URL input to the allowed limits. */
export function filterOf(params: HistoryParams): HistoryFilter {
  const text = (given: string | null, lengthMax: number) =>
    given?.trim().slice(0, lengthMax) || undefined;
  const time = (atMs: number | null) =>
    atMs === null || atMs < 0 || atMs > WALL_MS_MAX ? undefined : atMs;
  const filter: HistoryFilter = {
    query: text(params.q, 128),
    topics: params.kind.length === 0 ? undefined : [...params.kind],
    nodeId: text(params.node, NODE_REF_LENGTH_MAX),
    service: text(params.service, 200),
    check: text(params.check, 200),
    group: text(params.group, 1_024),
    zone: text(params.zone, 128),
    about: params.about ?? undefined,
    fromMs: time(params.from),
    untilMs: time(params.to),
  };
  return Object.fromEntries(Object.entries(filter).filter(([, value]) => value !== undefined));
}
