'use client';
import { useQuery } from '@tanstack/react-query';
import { Plus } from 'lucide-react';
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

/** The charted Graphite targets. Each can be edited or wrapped in a function. */
export function TargetList({ targets, explored, onChange }: TargetListProps) {
  const trpc = useTRPC();
  const { data: functions = {} } = useQuery(
    trpc.metrics.functions.queryOptions(undefined, { staleTime: Infinity }),
  );
  if (targets.length === 0) return null;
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
