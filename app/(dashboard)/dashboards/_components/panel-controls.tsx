'use client';

import { ArrowDown, ArrowUp, GripVertical, Trash2 } from 'lucide-react';
import { type ReactElement, useState } from 'react';
import { QueryEditor } from '@/app/_components/editor/query-editor';
import { IconButton } from '@/app/_components/ui/button';
import { Input } from '@/app/_components/ui/input';
import { Segmented } from '@/app/_components/ui/segmented';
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
        <PanelQueries
          targets={panel.targets}
          onChange={(targets) => onChange({ ...panel, targets })}
        />
      )}
    </>
  );
}

interface PanelQueriesProps {
  readonly targets: readonly string[];
  readonly onChange: (targets: string[]) => void;
}

function PanelQueries({ targets, onChange }: PanelQueriesProps): ReactElement {
  const [text, setText] = useState(targets.join('\n'));
  function apply(): void {
    const lines = text
      .split('\n')
      .map((line) => line.trim())
      .filter(Boolean);
    if (lines.length > 0) onChange(lines);
  }
  return (
    <QueryEditor
      label="PromQL or Graphite queries, one per line"
      className="text-small"
      value={text}
      onChange={setText}
      onBlur={apply}
    />
  );
}
