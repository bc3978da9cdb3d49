import { PageHeader } from '@/app/_components/ui/page-header';
import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { isDeviceMetric } from '@/common/monitoring/devices/device-metric';
import { CustomChecks } from './_components/custom-checks';
import { NewCheckForm } from './_components/new-check-form';
import { Watches } from './_components/watches';

export const metadata = { title: 'New check' };

export default async function NewCheckPage({
  searchParams,
}: {
  searchParams: Promise<{ metric?: string | string[]; cpu?: string; add?: string; node?: string }>;
}) {
  await requireUser('/checks/new');
  const api = await serverApi();
  const { metric = [], cpu, add, node } = await searchParams;
  const fromChart = [metric].flat();
  const { metrics } = await api.metrics.catalogue({});
  return (
    <>
      <PageHeader
        title="New check"
        trail={[{ href: '/checks', label: 'Checks' }]}
        note="Alert when a metric crosses a threshold, a service stops or a log line appears."
      />
      {fromChart.length === 0 && (
        <Watches
          key={add}
          first={await api.checks.watches()}
          opened={add === 'log' || add === 'running' ? add : undefined}
        />
      )}
      <NewCheckForm
        metrics={metrics.filter((one) => !isDeviceMetric(one))}
        fromChart={fromChart}
        nodeId={typeof node === 'string' ? node : ''}
        labels={typeof cpu === 'string' ? { cpu } : {}}
      />
      <CustomChecks first={await api.checks.custom()} />
    </>
  );
}
