import { useQuery } from '@tanstack/react-query';
import { ArrowDown, ArrowUp } from 'lucide-react';
import { Button, IconButton } from '@/app/_components/ui/button';
import { WarningList } from '@/app/_components/ui/warning-list';
import { useTRPC } from '@/app/_lib/trpc';
import type { ChannelRow } from '@/common/alerting/channel';
import { hoursText } from '@/common/alerting/route-hours';
import type { OverrideEdit, RouteRow, RouteStatus } from '@/common/alerting/route-view';
import { timeZoneWarnings } from '@/common/base/time-zone';
import { matcherText } from '../../_components/matcher-text';
import { matchingText } from './prepare-routes';
import { StepSummary } from './step-summary';

interface RouteItemProps {
  readonly route: RouteRow;
  readonly status: RouteStatus | undefined;
  readonly channels: readonly ChannelRow[];
  readonly timeZone: string;
  /** 0-based. */
  readonly index: number;
  readonly count: number;
  /** Set if the user may edit. */
  readonly onAction: ((action: 'edit' | 'remove') => void) | undefined;
  readonly onMove: (to: number) => void;
  /** Set if the user may remove overrides. */
  readonly onRemoveOverride: ((override: OverrideEdit) => void) | undefined;
}

/** A route's matchers, channels and position. */
export function RouteItem(props: RouteItemProps) {
  const { route, status, channels, timeZone, index, count, onAction, onMove, onRemoveOverride } =
    props;
  const { id, name, matcher, hours, goesOn, matching } = route;
  const steps = route.steps.map((step, place) => ({ step, place }));
  const unmatched = useQuery(useTRPC().routes.unmatched.queryOptions({ matcher }));
  const words = matcherText(matcher);
  return (
    <li className="flex flex-wrap items-start gap-x-4 gap-y-2 border-line px-4 py-3 not-first:border-t">
      <span aria-hidden className="w-4 text-right text-ink-3 tabular-nums">
        {index + 1}
      </span>
      <div className="min-w-0 flex-1 basis-64">
        <p className="font-medium [overflow-wrap:anywhere]">{name}</p>
        {words !== name.toLowerCase() && (
          <p className="text-ink-2 [overflow-wrap:anywhere]">{words}</p>
        )}
        <WarningList warnings={unmatched.data ?? []} />
        {hours !== null && <p className="text-ink-2">{hoursText(hours)}</p>}
        <WarningList warnings={timeZoneWarnings(hours?.timeZone)} />
        <p className="text-small text-ink-3 first-letter:uppercase">
          {matchingText(matching, status?.isActive)}
          {goesOn && '; continues to later routes'}
        </p>
        <WarningList warnings={status?.shadowed ? [status.shadowed] : []} />
      </div>
      <ol className="min-w-0 flex-1 basis-64 max-sm:pl-8">
        {steps.length === 0 && <li className="text-ink-2">no notifications</li>}
        {steps.map(({ step, place }) => (
          <StepSummary
            key={place}
            step={step}
            onCallId={status?.onCall[place]}
            channels={channels}
            timeZone={timeZone}
            onRemove={
              onRemoveOverride &&
              ((override) => onRemoveOverride({ ...override, routeId: id, step: place }))
            }
          />
        ))}
      </ol>
      {onAction !== undefined && (
        <span className="ml-auto flex items-center gap-1 sm:-my-1.5">
          <IconButton
            label={`Move ${name} up`}
            icon={ArrowUp}
            disabled={index === 0}
            onClick={() => onMove(index - 1)}
            className="disabled:opacity-40"
          />
          <IconButton
            label={`Move ${name} down`}
            icon={ArrowDown}
            disabled={index === count - 1}
            onClick={() => onMove(index + 1)}
            className="disabled:opacity-40"
          />
          <Button variant="quiet" aria-label={`Edit ${name}`} onClick={() => onAction('edit')}>
            Edit
          </Button>
          <Button variant="quiet" aria-label={`Remove ${name}`} onClick={() => onAction('remove')}>
            Remove
          </Button>
        </span>
      )}
    </li>
  );
}
