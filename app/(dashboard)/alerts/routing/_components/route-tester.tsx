'use client';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { StatusIcon } from '@/app/_components/ui/status';
import { TextField } from '@/app/_components/ui/text-field';
import { readLocalTime } from '@/app/_lib/local-time';
import { useTRPC } from '@/app/_lib/trpc';
import { useAlertUpdates } from '@/app/_lib/use-alert-updates';
import type { IncidentRow } from '@/common/alerting/incident';
import type { RouteAnswer, RouteEdit } from '@/common/alerting/route-view';
import { PastAlertField } from '../../_components/past-alert-field';
import { routeMatchText, whenText } from './prepare-routes';

interface RouteTesterProps {
  /** The unsaved route. While it is invalid, the saved routes are tested. */
  readonly route: RouteEdit | undefined;
}

/** Shows which channels a past alert would notify, and why. */
export function RouteTester({ route }: RouteTesterProps) {
  const trpc = useTRPC();
  const [alert, setAlert] = useState<IncidentRow>();
  /** `2026-11-22T03:00` in the browser's time zone; empty for now. */
  const [at, setAt] = useState('');
  const { atMs, problem } = readLocalTime(at);
  const request = {
    incidentId: alert?.id ?? '0',
    ...(route !== undefined && { route }),
    ...(atMs >= 0 && { atMs }),
  };
  const { data, error, refetch } = useQuery(
    trpc.routes.preview.queryOptions(request, {
      enabled: alert !== undefined,
      placeholderData: keepPreviousData,
      retry: false,
    }),
  );
  useAlertUpdates(() => void (alert !== undefined && refetch()));
  return (
    <div className="flex max-w-2xl flex-col gap-3">
      <div className="grid items-start gap-3 sm:grid-cols-[minmax(0,1fr)_auto]">
        <PastAlertField
          label="Alert to route"
          none="choose an alert"
          value={alert}
          onChange={setAlert}
        />
        <TextField
          label="Firing time"
          name="told-at"
          type="datetime-local"
          value={at}
          hint="Default: now."
          error={at === '' ? undefined : problem}
          onChange={({ target }) => setAt(target.value)}
        />
      </div>
      <div role="status" className="flex flex-col gap-2 empty:hidden">
        {error !== null && <p className="text-critical">{error.message}</p>}
        {error === null && alert !== undefined && data !== undefined && (
          <RoutingResult answer={data} tried={route?.name} />
        )}
      </div>
    </div>
  );
}

interface RoutingResultProps {
  readonly answer: RouteAnswer;
  /** The name of the route in the form. */
  readonly tried: string | undefined;
}

function RoutingResult({ answer, tried }: RoutingResultProps) {
  const { routes, channels, refusing, isSilenced } = answer;
  const isAsked = tried === undefined || routes.some(({ name }) => name === tried);
  return (
    <>
      {channels.length === 0 && <p>No channels would be notified.</p>}
      <ul className="flex flex-col gap-1 empty:hidden">
        {channels.map(({ id, name, afterMs, route }) => (
          <li key={id} className="[overflow-wrap:anywhere]">
            <span className="font-medium">{name}</span>{' '}
            <span className="text-ink-2">
              {whenText(afterMs)}, via “{route}”
            </span>
          </li>
        ))}
      </ul>
      {refusing.length > 0 && (
        <p className="text-ink-2">
          Skipped {refusing.join(', ')}: disabled, or the alert is below the minimum severity.
        </p>
      )}
      {isSilenced && <p className="text-warning">A silence suppresses this alert at that time.</p>}
      <ol aria-label="Evaluated routes" className="flex flex-col gap-1 text-small text-ink-2">
        {routes.map((asked) => (
          <li key={routeMatchText(asked)} className="flex items-start gap-1.5">
            <StatusIcon kind={asked.misses === null ? 'ok' : 'revoked'} />
            <span className="min-w-0 [overflow-wrap:anywhere]">{routeMatchText(asked)}</span>
          </li>
        ))}
        {!isAsked && <li>“{tried}” is not evaluated because an earlier route matches.</li>}
        {routes.length === 0 && <li>No routes are configured.</li>}
      </ol>
    </>
  );
}
