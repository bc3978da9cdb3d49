import { Card } from '@/app/_components/ui/card';
import { RuleNumbers } from '@/app/_components/ui/rule-status';
import type { PastCompliance } from '@/common/admin/history-view';
import { formatCount, formatValue } from '@/common/base/format';
import { scoreOf, scorePercent } from '@/common/compliance/compliance-view';
import { HistoryFrame } from '../../_components/history/history-frame';
import { ExportButton } from './export-button';
import { RuleTable } from './rule-table';

/** Compliance in a snapshot. */
export function ComplianceHistoryView({ past }: { readonly past: PastCompliance }) {
  const { atMs, sinceMs, counts, rows, files } = past;
  const score = scoreOf(counts);
  const percent = scorePercent(score);
  return (
    <HistoryFrame
      title="Compliance"
      path="/compliance"
      atMs={atMs}
      sinceMs={sinceMs}
      isKnown={rows.length > 0}
    >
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
    </HistoryFrame>
  );
}
