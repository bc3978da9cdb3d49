import { ArrowDown, ArrowUp } from 'lucide-react';
import { IconButton } from '@/app/_components/ui/button';
import { SelectField } from '@/app/_components/ui/select-field';
import { TextField } from '@/app/_components/ui/text-field';
import type { ChannelRow } from '@/common/alerting/channel';
import { handoverWallMs } from '@/common/alerting/engine/rota-calendar';
import { WEEKDAY_NAMES } from '@/common/alerting/route-hours';
import { momentText } from '../../_components/span-text';
import { TimeZoneField } from '../../_components/time-zone-field';
import { channelName, movedTo } from './prepare-routes';
import { currentStart, type RotaFields } from './rota-form';
import type { StepFields } from './route-form';

interface RotaEditorProps {
  readonly step: StepFields;
  readonly rota: RotaFields;
  readonly channels: readonly ChannelRow[];
  readonly onChange: (step: StepFields) => void;
}

const DAYS = WEEKDAY_NAMES.map((label, place) => ({ value: String(place), label }));

/** A rota's order and handover time. */
export function RotaEditor({ step, rota, channels, onChange }: RotaEditorProps) {
  const { channelIds, key } = step;
  const start = currentStart(rota);
  const change = (wanted: Partial<RotaFields>) =>
    onChange({ ...step, rota: { ...rota, ...wanted } });
  const move = (from: number, to: number) =>
    onChange({ ...step, channelIds: movedTo(channelIds, from, to) });
  return (
    <>
      <ol aria-label="Order of the rota" className="empty:hidden">
        {channelIds.map((id, place) => {
          const name = channelName(id, channels);
          const occurrence = channelIds.slice(0, place).filter((other) => other === id).length;
          return (
            <li key={`${id} ${occurrence}`} className="flex items-center gap-1">
              <span className="min-w-0 flex-1 [overflow-wrap:anywhere]">
                {name}{' '}
                <span className="text-small text-ink-3 max-sm:block">
                  {start !== undefined && turnText(start, place)}
                </span>
              </span>
              <IconButton
                label={`Move ${name} earlier`}
                icon={ArrowUp}
                disabled={place === 0}
                onClick={() => move(place, place - 1)}
                className="disabled:opacity-40"
              />
              <IconButton
                label={`Move ${name} later`}
                icon={ArrowDown}
                disabled={place === channelIds.length - 1}
                onClick={() => move(place, place + 1)}
                className="disabled:opacity-40"
              />
            </li>
          );
        })}
      </ol>
      <div className="grid items-start gap-3 sm:grid-cols-[auto_auto_minmax(0,1fr)]">
        <SelectField
          label="Handover day"
          options={DAYS}
          value={String(rota.weekday)}
          onChange={(weekday) => change({ weekday: Number(weekday) })}
        />
        <TextField
          label="Handover time"
          name={`rota-time-${key}`}
          type="time"
          value={rota.time}
          onChange={({ target }) => change({ time: target.value })}
        />
        <TimeZoneField
          name={`rota-zone-${key}`}
          value={rota.timeZone}
          onChange={(timeZone) => change({ timeZone })}
        />
      </div>
    </>
  );
}

function turnText(start: string, place: number): string {
  // A wall time is encoded as UTC.
  const handover = momentText(handoverWallMs({ start }, Math.max(1, place)), 'UTC');
  return place === 0 ? `now, until ${handover}` : `from ${handover}`;
}
