'use client';
import { UnlinkChip } from '@/app/_components/fleet-filter';
import { QueryField } from '@/app/_components/ui/query-field';
import type { AuditParams } from './audit-params';

export type AuditChange = Partial<Pick<AuditParams, 'q' | 'action' | 'actor' | 'target'>>;

interface AuditFilterProps {
  readonly params: AuditParams;
  readonly onChange: (change: AuditChange) => void;
}

/** Text search and the filters set by clicking a row. */
export function AuditFilter({ params, onChange }: AuditFilterProps) {
  const chosen = [
    { name: 'action', label: 'Action', value: params.action },
    { name: 'actor', label: 'Actor', value: params.actor },
    { name: 'target', label: 'Target', value: params.target },
  ] as const;
  return (
    <search className="flex flex-wrap items-center gap-2">
      <QueryField
        label="Filter the log"
        placeholder="Actor, action, target or change"
        value={params.q}
        onChange={(q) => onChange({ q })}
      />
      {chosen.map(
        ({ name, label, value }) =>
          value !== null && (
            <UnlinkChip key={name} onPress={() => onChange({ [name]: null })}>
              <span className="text-ink-3">{label}</span>
              <span className="max-w-48 truncate">{value}</span>
            </UnlinkChip>
          ),
      )}
    </search>
  );
}
