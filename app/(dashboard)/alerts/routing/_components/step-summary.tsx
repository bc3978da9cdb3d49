import { X } from 'lucide-react';
import { IconButton } from '@/app/_components/ui/button';
import { WarningList } from '@/app/_components/ui/warning-list';
import { useNow } from '@/app/_lib/now';
import type { RouteStep } from '@/common/alerting/alert-route';
import type { ChannelRow } from '@/common/alerting/channel';
import type { RotaOverride } from '@/common/alerting/rota';
import { timeZoneWarnings } from '@/common/base/time-zone';
import { spanText } from '../../_components/span-text';
import { channelName, handoverText, stepText } from './prepare-routes';

interface StepSummaryProps {
  readonly step: RouteStep;
  readonly onCallId: string | null | undefined;
  readonly channels: readonly ChannelRow[];
  readonly timeZone: string;
  /** Set if the user may remove overrides. */
  readonly onRemove: ((override: RotaOverride) => void) | undefined;
}

/** A step's channels and, for a rota, who is on call and its upcoming overrides. */
export function StepSummary({ step, onCallId, channels, timeZone, onRemove }: StepSummaryProps) {
  const nowMs = useNow((atMs) => Math.floor(atMs / 60_000) * 60_000);
  const [text] = stepText({ steps: [step] }, channels);
  const { rota } = step;
  const overrides = (rota?.overrides ?? []).filter(({ untilMs }) => untilMs > nowMs);
  return (
    <li className="[overflow-wrap:anywhere]">
      {rota !== undefined && 'Rota: '}
      {text?.channels} <span className="text-small text-ink-3">{text?.when}</span>
      {rota !== undefined && (
        <div className="text-small text-ink-2">
          <p>
            {onCallId ? `${channelName(onCallId, channels)} is` : 'Nobody is'} on call.{' '}
            {handoverText(rota)}
          </p>
          <WarningList warnings={timeZoneWarnings(rota.timeZone)} />
          {overrides.map((override) => {
            const { channelId, fromMs, untilMs } = override;
            const words = `${channelName(channelId, channels)}, ${spanText(fromMs, untilMs, timeZone)} in ${timeZone}`;
            return (
              <p key={words} className="flex items-center gap-1">
                <span>Override: {words}</span>
                {onRemove && (
                  <IconButton
                    label={`Remove override: ${words}`}
                    icon={X}
                    onClick={() => onRemove(override)}
                  />
                )}
              </p>
            );
          })}
        </div>
      )}
    </li>
  );
}
