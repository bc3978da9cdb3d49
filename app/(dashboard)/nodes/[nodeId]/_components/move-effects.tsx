import type { ReactElement } from 'react';
import { StatusIcon } from '@/app/_components/ui/status';
import { type MoveLine, moveLines } from '@/common/fleet/move-lines';
import type { MovePreview } from '@/common/fleet/zone-move';

interface MoveEffectsProps {
  /** Undefined while it loads. */
  readonly preview: MovePreview | undefined;
  readonly error: string | undefined;
}

/** What a move would change. */
export function MoveEffects({ preview, error }: MoveEffectsProps) {
  if (error !== undefined) {
    return <p className="text-warning">Failed to preview the move: {error}</p>;
  }
  if (preview === undefined) return <p className="text-ink-3">Checking the effects…</p>;
  return <EffectList label="Effects of the move" lines={moveLines(preview)} />;
}

interface EffectListProps {
  readonly label: string;
  readonly lines: readonly MoveLine[];
}

export function EffectList({ label, lines }: EffectListProps): ReactElement {
  return (
    <ul aria-label={label} className="flex flex-col gap-2">
      {lines.map(({ kind, text }) => (
        <li key={text} className="flex items-start gap-2 [overflow-wrap:anywhere]">
          <StatusIcon kind={kind} className="mt-0.5" />
          {text}
        </li>
      ))}
    </ul>
  );
}
