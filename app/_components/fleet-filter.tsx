import { X } from 'lucide-react';
import type { ReactNode } from 'react';
import { GroupSetField } from './group-set-field';
import { Chip } from './ui/chip';
import { FilterBar } from './ui/filter-bar';
import { QueryField } from './ui/query-field';

interface FleetFilterProps<Name extends string> {
  /** `alerts` */
  readonly of: string;
  /** Describes the searched fields. */
  readonly placeholder: string;
  readonly params: { readonly q: string; readonly group: string };
  readonly onChange: (change: { readonly q: string } | { readonly group: string }) => void;
  /** Filters set by a link. */
  readonly linked: readonly {
    readonly name: Name;
    readonly label: string;
    readonly value: string | null;
  }[];
  readonly onUnlink: (name: Name) => void;
  /** Whether a list-specific filter is set. */
  readonly isActive: boolean;
  /** List-specific filters. */
  readonly children: ReactNode;
}

/** Filters a fleet list by text, group set and list-specific options. */
export function FleetFilter<Name extends string>(props: FleetFilterProps<Name>) {
  const { of, placeholder, params, onChange, linked, onUnlink, children } = props;
  return (
    <FilterBar
      isActive={props.isActive || params.group !== '' || linked.some(({ value }) => value !== null)}
      query={
        <QueryField
          value={params.q}
          onChange={(q) => onChange({ q })}
          label={`Filter ${of}`}
          placeholder={placeholder}
        />
      }
    >
      <GroupSetField
        label="Node groups"
        placeholder="Groups: web & !db"
        value={params.group}
        onChange={(group) => onChange({ group })}
        className="w-full sm:w-64"
      />
      {children}
      {linked.map(
        ({ name, label, value }) =>
          value !== null && (
            <UnlinkChip key={name} onPress={() => onUnlink(name)}>
              <span className="text-ink-3">{label}</span>
              <span className="max-w-48 truncate">{value}</span>
            </UnlinkChip>
          ),
      )}
    </FilterBar>
  );
}

interface UnlinkChipProps {
  readonly onPress: () => void;
  readonly children: ReactNode;
}

/** A filter set elsewhere. Clicking clears it. */
export function UnlinkChip({ onPress, children }: UnlinkChipProps) {
  return (
    <Chip pressed onPress={onPress}>
      {children}
      <X aria-label=", remove filter" className="size-3.5" />
    </Chip>
  );
}
