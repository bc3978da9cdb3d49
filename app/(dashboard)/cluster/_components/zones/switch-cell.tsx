import { Status } from '@/app/_components/ui/status';
import type { SwitchStatus } from '@/common/fleet/zone';
import { exceptionText } from './prepare-switches';
import type { GossipText } from './prepare-zones';

interface SwitchCellProps {
  readonly text: GossipText;
  readonly status: SwitchStatus;
}

/** A zone's switch, and the nodes that do not follow it. */
export function SwitchCell({ text: { kind, word, note }, status }: SwitchCellProps) {
  const notes = [note, ...status.exceptions.map(exceptionText)].filter((line) => line !== '');
  return (
    <span className="max-sm:text-right">
      <Status kind={kind} word={word} />
      {notes.map((line) => (
        <span key={line} className="block max-w-xs text-small text-ink-3 [overflow-wrap:anywhere]">
          {line}
        </span>
      ))}
    </span>
  );
}
