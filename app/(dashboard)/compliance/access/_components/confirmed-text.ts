import { formatCount, formatPlural } from '@/common/base/format';

interface Counts {
  readonly confirmed: number;
  readonly withOtherSources: number;
  readonly total: number;
}

/** `3 of 4 nodes, 1 only for local files` */
export function confirmedText({ confirmed, withOtherSources, total }: Counts): string {
  const partly =
    withOtherSources > 0 ? `, ${formatCount(withOtherSources)} only for local files` : '';
  return `${formatCount(confirmed)} of ${formatPlural(total, 'node')}${partly}`;
}
