import { CheckField } from '@/app/_components/ui/check-field';
import { Chip } from '@/app/_components/ui/chip';
import { ChipSet } from '@/app/_components/ui/chip-set';
import { TextField } from '@/app/_components/ui/text-field';
import { WEEKDAYS } from '@/common/alerting/engine/recurrence';
import { type RouteHours, WEEKDAY_NAMES } from '@/common/alerting/route-hours';
import { TimeZoneField } from '../../_components/time-zone-field';

interface RouteHoursFieldsProps {
  /** Null if the route is always active. */
  readonly hours: RouteHours | null;
  readonly error: string | undefined;
  readonly onChange: (hours: RouteHours | null) => void;
}

/** A route's active days and hours. */
export function RouteHoursFields({ hours, error, onChange }: RouteHoursFieldsProps) {
  return (
    <div className="flex flex-col gap-3">
      <CheckField
        label="Limit to active hours"
        checked={hours !== null}
        onChange={(isTimed) => onChange(isTimed ? officeHours() : null)}
        hint="Outside these hours, alerts fall through to later routes."
      />
      {hours !== null && <Hours hours={hours} error={error} onChange={onChange} />}
    </div>
  );
}

function officeHours(): RouteHours {
  const { timeZone } = Intl.DateTimeFormat().resolvedOptions();
  return { weekdays: WEEKDAYS.slice(0, 5), from: '08:00', until: '18:00', timeZone };
}

interface HoursProps {
  readonly hours: RouteHours;
  readonly error: string | undefined;
  readonly onChange: (hours: RouteHours) => void;
}

function Hours({ hours, error, onChange }: HoursProps) {
  const { weekdays, from, until, timeZone } = hours;
  const change = (wanted: Partial<RouteHours>) => onChange({ ...hours, ...wanted });
  return (
    <div className="flex flex-col gap-3 rounded-md border border-line p-3">
      <ChipSet label="Days">
        <Chip pressed={weekdays.length === 0} onPress={() => change({ weekdays: [] })}>
          Every day
        </Chip>
        {WEEKDAYS.map((day, place) => {
          const isOn = weekdays.includes(day);
          const others = weekdays.filter((one) => one !== day);
          return (
            <Chip
              key={day}
              pressed={isOn}
              onPress={() => change({ weekdays: isOn ? others : [...weekdays, day] })}
            >
              {WEEKDAY_NAMES[place]}
            </Chip>
          );
        })}
      </ChipSet>
      <div className="grid items-start gap-3 sm:grid-cols-[auto_auto_minmax(0,1fr)]">
        <TextField
          label="From"
          name="hours-from"
          type="time"
          value={from}
          onChange={({ target }) => change({ from: target.value })}
        />
        <TextField
          label="Until"
          name="hours-until"
          type="time"
          value={until}
          hint={until <= from ? 'On the next day.' : undefined}
          onChange={({ target }) => change({ until: target.value })}
        />
        <TimeZoneField
          name="hours-zone"
          value={timeZone}
          error={error}
          onChange={(wanted) => change({ timeZone: wanted })}
        />
      </div>
    </div>
  );
}
