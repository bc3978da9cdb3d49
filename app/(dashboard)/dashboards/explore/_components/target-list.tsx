'use client';
import { useQuery } from '@tanstack/react-query';
import { Plus } from 'lucide-react';
import { type ReactElement, useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Input } from '@/app/_components/ui/input';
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
  return (
    <form
      className="flex items-center gap-1.5"
      onSubmit={(event) => {
        event.preventDefault();
        onAdd(text.trim());
        setText('');
      }}
    >
      <Input
        aria-label="New query"
        placeholder="PromQL or Graphite, such as avg by (node) (cpustats_user)"
        className="min-w-0 flex-1 font-mono"
        value={text}
        spellCheck={false}
        autoComplete="off"
        onChange={(event) => setText(event.target.value)}
      />
      <Button type="submit" disabled={text.trim() === ''}>
        Run
      </Button>
    </form>
  );
}
