'use client';
import { useQuery } from '@tanstack/react-query';
import { Plus } from 'lucide-react';
import { useState } from 'react';
import { ChangesButton } from '@/app/_components/chart/changes-button';
import { TimeControls } from '@/app/_components/chart/time-controls';
import { spanOf } from '@/app/_components/chart/time-range';
import { useTimeRange } from '@/app/_components/chart/use-time-range';
import { Button } from '@/app/_components/ui/button';
import { PageHeader } from '@/app/_components/ui/page-header';
import { SelectField } from '@/app/_components/ui/select-field';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { shownNowMs } from '@/app/_lib/now';
import { useTRPC } from '@/app/_lib/trpc';
import { DAY_MS } from '@/common/base/duration';
import { MetricTabs } from '../../_components/metric-tabs';
import { AddToDashboard } from './add-to-dashboard';
import { CataloguePanel } from './catalogue-panel';
import { ExploreCharts } from './explore-charts';
import { type Comparison, useExploreParams } from './explore-params';
import { StartingPoints } from './starting-points';
import { TargetList } from './target-list';
import { useExplored } from './use-explored';

const COMPARED: readonly { readonly value: Comparison; readonly label: string }[] = [
  { value: 'nothing', label: 'nothing' },
  { value: 'period', label: 'previous period' },
  { value: 'day', label: 'previous day' },
  { value: 'week', label: 'previous week' },
];

/** Finds, combines and compares series across nodes. */
export function ExploreView({ mayEdit }: { mayEdit: boolean }) {
  const { targets, setTargets, setParams, group, node, compare, over } = useExploreParams();
  const [time, onTime] = useTimeRange();
  const choice = { group, nodeId: node };
  const answer = useExplored({ ...choice, targets, time });
  const [isChoosing, setChoosing] = useState(false);
  const trpc = useTRPC();
  const { fromMs, toMs } = spanOf(time, Math.floor(shownNowMs() / 60_000) * 60_000);
  const sinceMs = over ? 0 : Math.floor(fromMs / DAY_MS) * DAY_MS;
  const catalogue = useQuery(
    trpc.metrics.catalogue.queryOptions(
      { ...choice, sinceMs },
      {
        staleTime: 60_000,
        retry: false,
        // Poll so that a newly enrolled node appears automatically.
        refetchInterval: ({ state }) => (state.data?.metrics.length === 0 ? 5_000 : false),
      },
    ),
  );
  useCopyCall({
    title: 'Chart data',
    path: 'metrics.chart',
    type: 'query',
    input: { targets, ...choice, fromMs, toMs },
  });
  const add = (target: string) => {
    setChoosing(false);
    if (!targets.includes(target)) setTargets([...targets, target]);
  };

  return (
    <>
      <PageHeader title="Explore" note="Query and compare metrics across nodes." />
      <MetricTabs />
      {targets.length > 0 && (
        <Button
          icon={Plus}
          aria-expanded={isChoosing}
          onClick={() => setChoosing(!isChoosing)}
          className="self-start lg:hidden"
        >
          Choose metrics
        </Button>
      )}
      <div className="grid items-start gap-5 lg:grid-cols-[18rem_minmax(0,1fr)]">
        <CataloguePanel
          catalogue={catalogue.data}
          error={catalogue.error?.message}
          group={group}
          node={node}
          over={over}
          onAdd={add}
          className={targets.length > 0 && !isChoosing ? 'max-lg:hidden' : ''}
          onChoice={(next) => void setParams(next)}
        />
        <div className="flex min-w-0 flex-col gap-4">
          <div className="flex flex-wrap items-center gap-x-4 gap-y-2">
            <TimeControls time={time} onTime={onTime} />
            <SelectField
              isInline
              label="Compare with"
              value={compare}
              options={COMPARED}
              onChange={(next) => void setParams({ compare: next })}
            />
            {mayEdit && targets.length > 0 && <AddToDashboard targets={targets} group={group} />}
            {answer.explored !== undefined && targets.length > 0 && (
              <ChangesButton nodeIds={answer.explored.nodeIds} time={time} />
            )}
          </div>
          <TargetList targets={targets} explored={answer.explored?.targets} onChange={setTargets} />
          {targets.length === 0 ? (
            <StartingPoints catalogue={catalogue.data} onAdd={add} />
          ) : (
            <ExploreCharts
              targets={targets}
              choice={choice}
              compare={compare}
              time={time}
              onTime={onTime}
              answer={answer}
            />
          )}
        </div>
      </div>
    </>
  );
}
