import { History } from 'lucide-react';
import { ButtonLink } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { ExactTime } from '@/app/_components/ui/exact-time';
import { PageHeader } from '@/app/_components/ui/page-header';
import { RuleNumbers } from '@/app/_components/ui/rule-status';
import type { PastCompliance } from '@/common/admin/history-view';
import { formatCount, formatValue } from '@/common/base/format';
import { scoreOf, scorePercent } from '@/common/compliance/compliance-view';
import { PastComplianceButton } from '../../history/_components/past-compliance-button';
import { ExportButton } from './export-button';
import { RuleTable } from './rule-table';

/** Compliance in a snapshot. */
export function ComplianceHistoryView({ past }: { readonly past: PastCompliance }) {
  const { atMs, sinceMs, counts, rows, files } = past;
  const score = scoreOf(counts);
  const percent = scorePercent(score);
  return (
    <>
      <PageHeader
        title="Compliance"
        note={
          <span className="text-warning">
            as of <ExactTime atMs={atMs} />
          </span>
        }
        actions={
          <>
            <PastComplianceButton label="Change date" />
            <ButtonLink href="/compliance" variant="primary">
              Back to now
            </ButtonLink>
          </>
        }
      />
      {rows.length === 0 ? (
        <EmptyState icon={History} title="No data for this time">
          History starts{' '}
          {sinceMs === null ? (
            'with a node’s first report'
          ) : (
            <>
              at <ExactTime atMs={sinceMs} />
            </>
          )}
          .
        </EmptyState>
      ) : (
        <>
          <Card
            title="Score"
            note="share of results that pass, excluding waivers"
            actions={<ExportButton atMs={atMs} />}
          >
            <p className="text-title font-medium">{formatValue(percent, 'percent')}</p>
            <p className="mb-3 text-small text-ink-3">
              {formatCount(score.kept)} of {formatCount(score.counted)} on all nodes
            </p>
            <RuleNumbers counts={counts} />
          </Card>
          <RuleTable rows={rows} files={files} isPast />
        </>
      )}
    </>
  );
}
