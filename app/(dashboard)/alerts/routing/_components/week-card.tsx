'use client';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { ChevronLeft, ChevronRight } from 'lucide-react';
import type { ReactNode } from 'react';
import { Button, IconButton } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { FormError } from '@/app/_components/ui/form-error';
import { Segmented } from '@/app/_components/ui/segmented';
import { SelectField } from '@/app/_components/ui/select-field';
import { Skeleton } from '@/app/_components/ui/skeleton';
import { WarningList } from '@/app/_components/ui/warning-list';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { useTRPC } from '@/app/_lib/trpc';
import type { RouteRow } from '@/common/alerting/route-view';
import { gapWarnings, zonesOf } from './prepare-week';
import type { Week } from './use-week';
import { WeekDays } from './week-days';
import { WeekScope } from './week-scope';

interface WeekCardProps {
  readonly week: Week;
  readonly routes: readonly RouteRow[];
  readonly actions: ReactNode;
}

const SEVERITIES = [
  { value: 'critical', label: 'Critical' },
  { value: 'warning', label: 'Warning' },
  { value: 'unknown', label: 'Unknown' },
] as const;

/** The days also change without an event, at midnight. */
const REFRESH_MS = 60_000;

/** A gap for another severity would be invisible on the tab that the page opens with. */
function useGaps(
  input: { readonly timeZone: string },
  severity: 'warning' | 'unknown',
  enabled: boolean,
): string[] {
  const { data } = useQuery(
    useTRPC().routes.week.queryOptions(
      { ...input, severity },
      { enabled, refetchInterval: REFRESH_MS, retry: false },
    ),
  );
  return enabled && data ? gapWarnings(data, severity) : [];
}

/** Who is notified of an alert on each of seven days. */
export function WeekCard({ week, routes, actions }: WeekCardProps) {
  const { params, change, ownZone, timeZone } = week;
  const { severity, node, group, check, item, down } = params;
  const input = {
    severity,
    week: params.week,
    timeZone: timeZone ?? 'UTC',
    ...(node !== '' && { nodeId: node }),
    ...(group !== '' && { group }),
    ...(down
      ? { isNodeDown: true }
      : { ...(check !== '' && { check }), ...(item !== '' && { item }) }),
  };
  const { data, error } = useQuery(
    useTRPC().routes.week.queryOptions(input, {
      enabled: timeZone !== undefined,
      placeholderData: keepPreviousData,
      refetchInterval: REFRESH_MS,
      retry: false,
    }),
  );
  const isFirstTab = timeZone !== undefined && severity === 'critical';
  const otherGaps = [
    ...useGaps(input, 'warning', isFirstTab),
    ...useGaps(input, 'unknown', isFirstTab),
  ];
  useCopyCall({ title: 'This week', path: 'routes.week', type: 'query', input });
  const shown = error === null ? data : undefined;
  return (
    <Card title="Who is notified" actions={actions}>
      <div className="flex flex-col gap-3">
        <div className="flex flex-wrap items-center gap-2 sm:gap-x-4">
          <Segmented
            label="Severity"
            options={SEVERITIES}
            value={severity}
            onChange={(wanted) => change({ severity: wanted })}
          />
          <div className="ml-auto flex items-center gap-1">
            <IconButton
              label="Previous week"
              icon={ChevronLeft}
              onClick={() => change({ week: params.week - 1 })}
            />
            <Button
              variant="quiet"
              disabled={params.week === 0}
              className="max-sm:disabled:hidden"
              onClick={() => change({ week: 0 })}
            >
              Today
            </Button>
            <IconButton
              label="Next week"
              icon={ChevronRight}
              onClick={() => change({ week: params.week + 1 })}
            />
          </div>
          <SelectField
            isInline
            label="Time zone"
            options={zonesOf([ownZone, timeZone], routes).map((zone) => ({
              value: zone,
              label: zone,
            }))}
            value={input.timeZone}
            onChange={(zone) => change({ zone: zone === ownZone ? '' : zone })}
          />
        </div>
        <WeekScope week={week} answer={shown} routes={routes} />
        <FormError>{error?.message}</FormError>
        {shown !== undefined && (
          <>
            <WarningList
              warnings={[...shown.warnings, ...gapWarnings(shown, severity), ...otherGaps]}
            />
            <WeekDays week={shown} />
          </>
        )}
        {shown === undefined && error === null && <Skeleton className="h-48" />}
        {params.week < 0 && (
          <p className="text-small text-ink-3">
            Past days are computed from the current routes. History shows who was actually notified.
          </p>
        )}
      </div>
    </Card>
  );
}
