'use client';

import { ArrowDown, ArrowUp, GripVertical, Trash2 } from 'lucide-react';
import { IconButton } from '@/app/_components/ui/button';
import { Input } from '@/app/_components/ui/input';
import { Segmented } from '@/app/_components/ui/segmented';
import { TextArea } from '@/app/_components/ui/text-area';
import type { ShownPanel } from '@/common/metrics/dashboard-view';

const WIDTHS = [
  { value: 'third', label: '⅓' },
  { value: 'half', label: '½' },
  { value: 'two-thirds', label: '⅔' },
  { value: 'full', label: 'Full' },
] as const;

interface PanelControlsProps {
  readonly panel: ShownPanel;
  readonly isFirst: boolean;
  readonly isLast: boolean;
  readonly onChange: (panel: ShownPanel) => void;
  readonly onMove: (step: -1 | 1) => void;
  readonly onRemove: () => void;
}

export function PanelControls({
  panel,
  isFirst,
  isLast,
  onChange,
  onMove,
  onRemove,
}: PanelControlsProps) {
  function changeTargets(text: string): void {
    const targets = text
      .split('\n')
      .map((line) => line.trim())
      .filter(Boolean);
    if ('targets' in panel && targets.length > 0) onChange({ ...panel, targets });
  }
  return (
    <>
      <div className="flex flex-wrap items-center gap-1.5">
        <span draggable title="Drag to move" className="cursor-grab p-1 text-ink-3 max-md:hidden">
          <GripVertical aria-hidden className="size-4" />
        </span>
        <div className="min-w-40 flex-1">
          <Input
            aria-label="Panel title"
            maxLength={120}
            value={panel.title}
            onChange={({ target }) => onChange({ ...panel, title: target.value })}
          />
        </div>
        <Segmented
          label="Width"
          options={WIDTHS}
          value={panel.width ?? 'half'}
          onChange={(width) => onChange({ ...panel, width })}
        />
        <IconButton
          label="Move earlier"
          icon={ArrowUp}
          disabled={isFirst}
          className="disabled:opacity-40"
          onClick={() => onMove(-1)}
        />
        <IconButton
          label="Move later"
          icon={ArrowDown}
          disabled={isLast}
          className="disabled:opacity-40"
          onClick={() => onMove(1)}
        />
        <IconButton label="Remove panel" icon={Trash2} onClick={onRemove} />
      </div>
      {'targets' in panel && (
        <TextArea
          isLabelHidden
          label="PromQL or Graphite queries, one per line"
          name="targets"
          rows={panel.targets.length}
          spellCheck={false}
          className="font-mono text-small"
          defaultValue={panel.targets.join('\n')}
          onBlur={({ target }) => changeTargets(target.value)}
        />
      )}
    </>
  );
}
