import { Status } from '@/app/_components/ui/status';
import { NOT_KNOWN } from '@/common/base/format';

interface CollectorsFailingProps {
  readonly failing: number;
  /** Whether the agent has ever reported. No data does not mean healthy. */
  readonly isKnown: boolean;
}

/** Number of failing or unconfigured collectors. */
export function CollectorsFailing({ failing, isKnown }: CollectorsFailingProps) {
  if (!isKnown) return NOT_KNOWN;
  if (failing === 0) return <span className="text-ink-3">OK</span>;
  return <Status kind="warning" word={`${failing} failing`} />;
}
