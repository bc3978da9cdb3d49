'use client';
import { useQuery } from '@tanstack/react-query';
import { Plus } from 'lucide-react';
import { type ReactElement, useState } from 'react';
import { QueryEditor } from '@/app/_components/editor/query-editor';
import { Button } from '@/app/_components/ui/button';
import { useTRPC } from '@/app/_lib/trpc';
import type { ExploredTarget } from '@/common/metrics/explore';
import { TARGETS_MAX } from '@/common/metrics/target-limit';
import { TargetRow } from './target-row';

interface TargetListProps {
  readonly targets: readonly string[];
  /** Result per target; undefined while loading. */
  readonly explored: readonly ExploredTarget[] | undefined;
  readonly onChange: (targets: readonly string[]) => void;
}

/** The charted queries, in PromQL or Graphite syntax. */
export function TargetList({ targets, explored, onChange }: TargetListProps) {
  const trpc = useTRPC();
  const { data: functions = {} } = useQuery(
    trpc.metrics.functions.queryOptions(undefined, { staleTime: Infinity }),
  );
  return (
    <section aria-label="Queries" className="flex flex-col gap-2">
      {targets.map((target, index) => (
        <TargetRow
          // Remount an edited target to reset its text state.
          key={target}
          number={index + 1}
          target={target}
          explored={explored?.[index]}
          functions={functions}
          onChange={(next) => onChange(targets.map((one, at) => (at === index ? next : one)))}
          onRemove={() => onChange(targets.filter((_, at) => at !== index))}
        />
      ))}
      {targets.length < TARGETS_MAX && (
        <NewQuery onAdd={(target) => onChange([...new Set([...targets, target])])} />
      )}
      {targets.length > 0 && targets.length < TARGETS_MAX && (
        <Button
          variant="quiet"
          icon={Plus}
          className="self-start"
          onClick={() => onChange([...targets, `threshold(${targets.length * 10}, "threshold")`])}
        >
          Threshold line
        </Button>
      )}
    </section>
  );
}

function NewQuery({ onAdd }: { onAdd: (target: string) => void }): ReactElement {
  const [text, setText] = useState('');
  function run(): void {
    if (text.trim() === '') return;
    onAdd(text.trim());
    setText('');
  }
  return (
    <div className="flex items-start gap-1.5">
      <QueryEditor
        label="New query"
        placeholder="PromQL or Graphite, such as avg by (node) (cpustats_user)"
        className="flex-1"
        value={text}
        onChange={setText}
        onSubmit={run}
      />
      <Button disabled={text.trim() === ''} onClick={run}>
        Run
      </Button>
    </div>
  );
}
