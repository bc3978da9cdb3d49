import { createParser, type inferParserType, parseAsInteger, parseAsString } from 'nuqs/server';
import { NODE_REF_LENGTH_MAX } from '@/common/base/node-ref';
import { TIMELINE_TOPICS, type TimelineFilter, type TimelineTopic } from '@/common/fleet/timeline';

/** Parses `rule,push`, dropping unknown values. */
const topics = createParser<readonly TimelineTopic[]>({
  parse: (text) => TIMELINE_TOPICS.filter((topic) => text.split(',').includes(topic)),
  serialize: (wanted) => wanted.join(','),
  eq: (one, other) => one.join() === other.join(),
});

/** URL parameters. */
export const timelineParams = {
  kind: topics.withDefault([]),
  node: parseAsString,
  group: parseAsString.withDefault(''),
  zone: parseAsString,
  /** Milliseconds since the epoch. */
  from: parseAsInteger,
  to: parseAsInteger,
};

export type TimelineParams = inferParserType<typeof timelineParams>;

export const NO_FILTER = { kind: null, node: null, group: null, zone: null, from: null, to: null };

const LENGTH_MAX = { node: NODE_REF_LENGTH_MAX, group: 1_024, zone: 128 };

/** Clamps untrusted URL input to the allowed limits. */
export function filterOf({ kind, node, group, zone, from, to }: TimelineParams): TimelineFilter {
  const set = group.trim().slice(0, LENGTH_MAX.group);
  return {
    ...(kind.length === 0 ? {} : { topics: [...kind] }),
    ...(node === null || node === '' ? {} : { nodeId: node.slice(0, LENGTH_MAX.node) }),
    ...(set === '' ? {} : { group: set }),
    ...(zone === null || zone === '' ? {} : { zone: zone.slice(0, LENGTH_MAX.zone) }),
    ...(from === null || from < 0 ? {} : { fromMs: from }),
    ...(to === null || to < 0 ? {} : { untilMs: to }),
  };
}
