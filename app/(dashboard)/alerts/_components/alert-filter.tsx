'use client';
import { FleetFilter } from '@/app/_components/fleet-filter';
import { Chip } from '@/app/_components/ui/chip';
import { StatusIcon } from '@/app/_components/ui/status';
import { SEVERITIES } from '@/common/alerting/alert';
import { INCIDENT_STATUSES } from '@/common/alerting/alert-query';
import type { OpenIncidentPage } from '@/common/alerting/incident';
import { formatCount } from '@/common/base/format';
import type { AlertParams } from './alert-params';
import { SEVERITY_STATUS } from './severity-status';
import { STATUS_LABELS } from './status-text';
import type { AlertChange } from './use-alert-params';

interface AlertFilterProps {
  readonly params: AlertParams;
  /** Only open alerts have a status. */
  readonly counts?: OpenIncidentPage['counts'] | undefined;
  readonly onChange: (change: AlertChange) => void;
}

/** Filters by text, group set expression, severity, status and any scope set by a link. */
export function AlertFilter({ params, counts, onChange }: AlertFilterProps) {
  const linked = [
    { name: 'check', label: 'Check', value: params.check },
    { name: 'node', label: 'Node', value: params.node },
  ] as const;
  return (
    <FleetFilter
      of="alerts"
      isActive={params.standing.length + params.severity.length > 0}
      placeholder="Alert, node, check or output"
      params={params}
      onChange={onChange}
      linked={linked}
      onUnlink={(name) => onChange({ [name]: null })}
    >
      {counts !== undefined &&
        INCIDENT_STATUSES.map((status) => (
          <Chip
            key={status}
            pressed={params.standing.includes(status)}
            onPress={() => onChange({ standing: toggled(params.standing, status) })}
          >
            {STATUS_LABELS[status]}
            <span className="text-ink-3">{formatCount(counts[status])}</span>
          </Chip>
        ))}
      <div className="flex flex-wrap gap-2">
        {[...SEVERITIES].reverse().map((severity) => (
          <Chip
            key={severity}
            pressed={params.severity.includes(severity)}
            onPress={() => onChange({ severity: toggled(params.severity, severity) })}
          >
            <StatusIcon kind={SEVERITY_STATUS[severity].kind} />
            {SEVERITY_STATUS[severity].word}
          </Chip>
        ))}
      </div>
    </FleetFilter>
  );
}

function toggled<T>(wanted: readonly T[], one: T): readonly T[] {
  return wanted.includes(one) ? wanted.filter((other) => other !== one) : [...wanted, one];
}
