import type { ReactNode } from 'react';
import { Status } from '@/app/_components/ui/status';
import { NOT_KNOWN } from '@/common/base/format';
import type { NodeRow } from '@/common/fleet/node';

/** Number of failing collectors, or else of those that need set-up. No data does not mean OK. */
export function CollectorsFailing({ node }: { node: NodeRow }): ReactNode {
  const { lastReportMs, collectorsFailing, collectorsUnconfigured } = node;
  const errors = collectorsFailing - collectorsUnconfigured;
  if (lastReportMs === null || node.deviceState !== undefined) return NOT_KNOWN;
  if (errors > 0) return <Status kind="warning" word={`${errors} failing`} />;
  if (collectorsFailing === 0) return <span className="text-ink-3">OK</span>;
  return <Status kind="unknown" word={`${collectorsUnconfigured} to set up`} />;
}
