import { X } from 'lucide-react';
import type { ReactNode } from 'react';
import { GroupSetField } from './group-set-field';
import { Chip } from './ui/chip';
import { QueryField } from './ui/query-field';

interface FleetFilterProps<Name extends string> {
  /** `alerts` */
  readonly of: string;
  /** What the words are looked for in. */
  readonly placeholder: string;
  readonly params: { readonly q: string; readonly group: string };
  readonly onChange: (change: { readonly q: string } | { readonly group: string }) => void;
  /** What a link narrowed the list to. */
  readonly linked: readonly {
    readonly name: Name;
    readonly label: string;
    readonly value: string | null;
  }[];
  readonly onUnlink: (name: Name) => void;
  /** What only this list can be narrowed by. */
  readonly children: ReactNode;
}

/** Narrows a list of what there is on nodes: by words, by a group set, and by what else it knows. */
export function FleetFilter<Name extends string>(props: FleetFilterProps<Name>) {
  const { of, placeholder, params, onChange, linked, onUnlink, children } = props;
  return (
    <search className="flex flex-wrap items-start gap-2">
      <QueryField
        value={params.q}
        onChange={(q) => onChange({ q })}
        label={`Filter ${of}`}
        placeholder={placeholder}
      />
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
    </search>
  );
}

interface UnlinkChipProps {
  readonly onPress: () => void;
  readonly children: ReactNode;
}

/** A filter that was set elsewhere: a press takes it away. */
export function UnlinkChip({ onPress, children }: UnlinkChipProps) {
  return (
    <Chip pressed onPress={onPress}>
      {children}
      <X aria-label=", remove filter" className="size-3.5" />
    </Chip>
  );
}
