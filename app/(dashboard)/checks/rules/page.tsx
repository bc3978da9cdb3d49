import type { ReactElement } from 'react';
import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { MetricRules } from './_components/metric-rules';

export const metadata = { title: 'Metric rules' };

export default async function MetricRulesPage(): Promise<ReactElement> {
  await requireUser('/checks/rules');
  return <MetricRules first={await (await serverApi()).metrics.rules()} />;
}
