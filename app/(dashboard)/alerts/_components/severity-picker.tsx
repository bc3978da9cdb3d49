import { Chip } from '@/app/_components/ui/chip';
import { ChipSet } from '@/app/_components/ui/chip-set';
import { StatusIcon } from '@/app/_components/ui/status';
import { SEVERITIES, type Severity } from '@/common/alerting/alert';
import { SEVERITY_STATUS } from './severity-status';

interface SeverityPickerProps {
  /** Empty matches all severities. */
  readonly value: readonly Severity[];
  readonly onChange: (value: readonly Severity[]) => void;
}

/** Selects the severities to match. */
export function SeverityPicker({ value, onChange }: SeverityPickerProps) {
  return (
    <ChipSet label="Severities">
      <Chip pressed={value.length === 0} onPress={() => onChange([])}>
        All
      </Chip>
      {[...SEVERITIES].reverse().map((severity) => {
        const isOn = value.includes(severity);
        return (
          <Chip
            key={severity}
            pressed={isOn}
            onPress={() =>
              onChange(isOn ? value.filter((one) => one !== severity) : [...value, severity])
            }
          >
            <StatusIcon kind={SEVERITY_STATUS[severity].kind} />
            {SEVERITY_STATUS[severity].word}
          </Chip>
        );
      })}
    </ChipSet>
  );
}
