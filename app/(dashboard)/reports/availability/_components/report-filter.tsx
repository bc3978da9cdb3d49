'use client';

import { debounce, useQueryStates } from 'nuqs';
import { SelectField } from '@/app/_components/ui/select-field';
import { TextField } from '@/app/_components/ui/text-field';
import { REPORT_KINDS } from '@/common/monitoring/availability-report';
import { KIND_LABELS, monthLabel, REPORT_PARAMS } from './report-params';

interface ReportFilterProps {
  readonly month: string;
  readonly months: readonly string[];
  /** From the server, because browsers know different zones. */
  readonly timeZones: readonly string[];
}

const KINDS = [
  { value: 'all', label: 'Everything' } as const,
  ...REPORT_KINDS.map((value) => ({ value, label: KIND_LABELS[value] })),
];

export function ReportFilter({ month, months, timeZones }: ReportFilterProps) {
  const [{ timeZone, kind, search }, setParams] = useQueryStates(REPORT_PARAMS, { shallow: false });
  const zones = [...new Set(['UTC', ...timeZones, timeZone])];
  return (
    <div className="grid max-w-4xl grid-cols-2 gap-3 lg:grid-cols-4 print:hidden">
      <SelectField
        label="Month"
        value={month}
        options={[...new Set([...months, month])].map((value) => ({
          value,
          label: monthLabel(value),
        }))}
        onChange={(value) => void setParams({ month: value })}
      />
      <TextField
        label="Time zone"
        name="timeZone"
        list="time-zones"
        defaultValue={timeZone}
        validate={(text) => (zones.includes(text) ? undefined : 'Select a zone from the list.')}
        onChange={({ target: { value } }) =>
          zones.includes(value) && void setParams({ timeZone: value })
        }
      />
      <datalist id="time-zones">
        {zones.map((zone) => (
          <option key={zone} value={zone} />
        ))}
      </datalist>
      <SelectField
        label="Show"
        value={kind ?? 'all'}
        options={KINDS}
        onChange={(value) => void setParams({ kind: value === 'all' ? null : value })}
      />
      <TextField
        label="Name contains"
        name="search"
        type="search"
        maxLength={200}
        value={search}
        onChange={({ target }) =>
          void setParams({ search: target.value }, { limitUrlUpdates: debounce(400) })
        }
      />
    </div>
  );
}
