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
  /** What came of each; undefined until that is known. */
  readonly told: readonly ExploredTarget[] | undefined;
  readonly onChange: (targets: readonly string[]) => void;
}

/** What is drawn, in Graphite's language; each can be written over, or put into a function. */
export function TargetList({ targets, told, onChange }: TargetListProps) {
  const trpc = useTRPC();
  const { data: functions = {} } = useQuery(
    trpc.metrics.functions.queryOptions(undefined, { staleTime: Infinity }),
  );
  if (targets.length === 0) return null;
  return (
    <section aria-label="Queries" className="flex flex-col gap-2">
      {targets.map((target, index) => (
        <TargetRow
          // A target that is written over is another one, with a text of its own.
          key={target}
          number={index + 1}
          target={target}
          told={told?.[index]}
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
