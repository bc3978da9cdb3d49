import { createLoader, createSerializer, type SearchParams } from 'nuqs/server';
import { FormError } from '@/app/_components/ui/form-error';
import { PageHeader } from '@/app/_components/ui/page-header';
import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { AppError } from '@/common/base/errors';
import {
  type AvailabilityQuery,
  type AvailabilityReport,
  availabilityQuery,
  monthBefore,
  REPORT_MONTHS,
} from '@/common/monitoring/availability-report';
import { runtime } from '@/server/api/services';
import { ReportFilter } from './_components/report-filter';
import { REPORT_PARAMS } from './_components/report-params';
import { ReportView } from './_components/report-view';

export const metadata = { title: 'Availability report' };

const loadParams = createLoader(REPORT_PARAMS);

export default async function AvailabilityPage({
  searchParams,
}: {
  searchParams: Promise<SearchParams>;
}) {
  const params = await loadParams(searchParams);
  await requireUser(createSerializer(REPORT_PARAMS)('/reports/availability', params));
  const report = await reportOrError({ ...params, kind: params.kind ?? undefined });
  const isError = typeof report === 'string';
  const nowMs = runtime().services.clock.wallMs();
  const months = Array.from({ length: REPORT_MONTHS }, (_, count) =>
    monthBefore(nowMs, isError ? 'UTC' : report.timeZone, count),
  );
  const filter = (
    <ReportFilter
      month={isError ? params.month : report.month}
      months={months}
      timeZones={Intl.supportedValuesOf('timeZone')}
    />
  );
  if (!isError)
    return (
      <ReportView report={report} search={params.search}>
        {filter}
      </ReportView>
    );
  return (
    <>
      <PageHeader title="Availability report" />
      {filter}
      <FormError>{report}</FormError>
    </>
  );
}

async function reportOrError(query: AvailabilityQuery): Promise<AvailabilityReport | string> {
  const issue = availabilityQuery.safeParse(query).error?.issues[0];
  if (issue !== undefined) return `Invalid ${issue.path.join('.')}: ${issue.message}.`;
  try {
    return await (await serverApi()).reports.availability(query);
  } catch (error) {
    if (error instanceof Error && AppError.is(error.cause) && error.cause.code === 'INVALID')
      return error.message;
    throw error;
  }
}
