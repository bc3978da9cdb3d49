import { type inferParserType, parseAsString } from 'nuqs/server';
import { type CheckQuery, checkQuery } from '@/common/monitoring/check-query';

/** URL parameters. */
export const checkPageParams = {
  /** The node whose explanation is shown. */
  node: parseAsString,
  /** Node list cursor. */
  after: parseAsString,
};

export type CheckPageParams = inferParserType<typeof checkPageParams>;

const NODES_SHOWN = 50;

/** Worst first; nodes where the check does not apply come last. */
export function statesQuery(check: string, { after }: CheckPageParams): CheckQuery {
  return checkQuery.parse({
    check,
    all: true,
    limit: NODES_SHOWN,
    ...(after === null ? {} : { after: after.slice(0, 1_024) }),
  });
}
