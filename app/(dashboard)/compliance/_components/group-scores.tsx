'use client';
import { useQuery } from '@tanstack/react-query';
import Link from 'next/link';
import { Card } from '@/app/_components/ui/card';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { RuleBar, RuleNumbers } from '@/app/_components/ui/rule-status';
import { Skeleton } from '@/app/_components/ui/skeleton';
import { RowTh, Table, Td, Th } from '@/app/_components/ui/table';
import { useTRPC } from '@/app/_lib/trpc';
import { useRuleUpdates } from '@/app/_lib/use-rule-updates';
import { formatValue } from '@/common/base/format';
import {
  type ComplianceGrouping,
  type ComplianceGroupRow,
  SCORE_DAYS,
  scoreOf,
  scorePercent,
} from '@/common/compliance/compliance-view';
import { ScoreLine } from './score-line';

const WORDS: Readonly<Record<ComplianceGrouping, string>> = {
  pack: 'Pack',
  group: 'Group',
  zone: 'Zone',
};

/** Score per pack, group or zone, least compliant first. */
export function GroupScores({ by }: { readonly by: ComplianceGrouping }) {
  const trpc = useTRPC();
  const { data, error, refetch } = useQuery(
    trpc.compliance.groups.queryOptions({ by, rulesOnly: true }),
  );
  useRuleUpdates(undefined, () => void refetch());
  if (error !== null)
    return <ErrorCard title="Failed to load the scores">{error.message}</ErrorCard>;
  if (data === undefined) return <Skeleton className="h-40" />;
  return (
    <Card flush title={`${WORDS[by]}s`} note="least compliant first">
      <Table caption={`${WORDS[by]}s`} className="cards-on-phones">
        <thead>
          <tr>
            <Th>{WORDS[by]}</Th>
            <Th numeric>Score</Th>
            <Th>{`${SCORE_DAYS} days`}</Th>
            <Th>Rule results</Th>
          </tr>
        </thead>
        <tbody>
          {data.map((row) => (
            <Row key={row.key} by={by} row={row} />
          ))}
        </tbody>
      </Table>
    </Card>
  );
}

interface RowProps {
  readonly by: ComplianceGrouping;
  readonly row: ComplianceGroupRow;
}

function Row({ by, row: { key, counts, days } }: RowProps) {
  const percent = scorePercent(scoreOf(counts));
  const href = { pack: `/packs/${key}`, group: `/nodes/groups/${key}`, zone: undefined }[by];
  return (
    <tr className="hover:bg-hover/60">
      <RowTh className="font-medium">
        {href === undefined ? (
          key
        ) : (
          <Link href={href} prefetch={false} className="hover:underline">
            {key}
          </Link>
        )}
      </RowTh>
      <Td numeric label="Score">
        {formatValue(percent, 'percent')}
      </Td>
      <Td className="w-48">
        <ScoreLine days={days} label={`Score of ${key}`} />
      </Td>
      <Td>
        <RuleBar counts={counts} className="mb-1 w-full min-w-40" />
        <RuleNumbers counts={counts} />
      </Td>
    </tr>
  );
}
