'use client';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useQueryState } from 'nuqs';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { PageHeader } from '@/app/_components/ui/page-header';
import { Segmented } from '@/app/_components/ui/segmented';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { useTRPC } from '@/app/_lib/trpc';
import type { NoiseReport } from '@/common/alerting/incident';
import { formatPlural } from '@/common/base/format';
import { FlappingCheckTable } from './flapping-check-table';
import { noiseParams } from './noise-params';
import { NoisyCheckTable } from './noisy-check-table';

const DAYS = [
  { value: '1', label: 'Day' },
  { value: '7', label: 'Week' },
  { value: '30', label: '30 days' },
  { value: '90', label: '90 days' },
] as const;

interface NoiseViewProps {
  readonly first: NoiseReport;
  readonly firstDays: (typeof DAYS)[number]['value'];
}

/** The noisiest alerts, with tuning suggestions. */
export function NoiseView({ first, firstDays }: NoiseViewProps) {
  const trpc = useTRPC();
  const [days, setDays] = useQueryState('days', noiseParams.days);
  const input = { days: Number(days) };
  const { data, error } = useQuery(
    trpc.alerts.noise.queryOptions(input, {
      ...(days === firstDays ? { initialData: first } : {}),
      placeholderData: keepPreviousData,
    }),
  );
  useCopyCall({ title: 'Noise report', path: 'alerts.noise', type: 'query', input });
  const report = data ?? first;
  return (
    <>
      <PageHeader
        title="Noise report"
        trail={[{ href: '/history?kind=alerts', label: 'History' }]}
        note={`${formatPlural(report.incidents, 'alert')}, ${formatPlural(report.messages, 'message')}`}
      />
      <div>
        <Segmented
          label="Period"
          options={DAYS}
          value={days}
          onChange={(wanted) => void setDays(wanted)}
        />
      </div>
      {error !== null && (
        <ErrorCard title="Failed to load the noise report">{error.message}</ErrorCard>
      )}
      <NoisyCheckTable talkers={report.talkers} />
      <FlappingCheckTable flappers={report.flappers} />
    </>
  );
}
