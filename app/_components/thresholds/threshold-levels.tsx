import { Check, Pencil } from 'lucide-react';
import { IconButton } from '@/app/_components/ui/button';
import { WarningList } from '@/app/_components/ui/warning-list';
import { cx } from '@/app/_lib/cx';
import type { ThresholdScope, Thresholds } from '@/common/monitoring/threshold';

interface ThresholdLevelsProps {
  readonly thresholds: Thresholds;
  /** The scope of the marked values: `this node`. */
  readonly subject: string;
  readonly mount?: string;
  readonly onEdit?: (scope: ThresholdScope) => void;
}

/** A check's settings at each level, with the winning values marked. */
export function ThresholdLevels({
  thresholds: { fields, levels, unmatched, conflicts = [] },
  subject,
  mount = '',
  onEdit,
}: ThresholdLevelsProps) {
  const winnerOf = (name: string) =>
    levels.findLast(({ applies, values }) => applies && name in values);
  const switchWinner = levels.findLast(
    ({ applies, enabled, ignoredBy }) => applies && enabled !== null && ignoredBy.length === 0,
  );
  const exception = levels.some(({ scope }) => scope?.mount)
    ? ', except on items with their own values'
    : '';
  if (levels.length === 0)
    return <p className="text-ink-2">The check is enabled wherever it applies.</p>;
  return (
    <div className="flex flex-col gap-1">
      <ul aria-label="Thresholds by scope">
        {levels.map((level) => (
          <li
            key={level.label}
            className="flex min-h-9 flex-wrap items-center gap-x-3 gap-y-1 border-b border-line py-1"
          >
            <span className="mr-auto [overflow-wrap:anywhere]">{level.label}</span>
            {level.enabled !== null && (
              <Setting
                wins={level === switchWinner}
                text={level.enabled ? 'enabled' : 'disabled'}
              />
            )}
            {fields
              .filter(({ name }) => name in level.values)
              .map(({ name }) => (
                <Setting
                  key={name}
                  wins={level === winnerOf(name)}
                  text={`${thresholdLabel(name, fields).toLowerCase()} ${level.values[name]}`}
                />
              ))}
            {onEdit !== undefined && level.scope !== null && (
              <IconButton
                label={`Edit: ${level.label}`}
                icon={Pencil}
                onClick={() => level.scope && onEdit(level.scope)}
              />
            )}
            <IgnoredNotice nodes={level.ignoredBy} />
          </li>
        ))}
      </ul>
      <WarningList warnings={[...unmatched, ...conflicts]} />
      <p className="text-small text-ink-3">
        Marked values are in effect for {subject}
        {mount === '' ? exception : ` and ${mount}`}. Lower rows override higher ones.
      </p>
    </div>
  );
}

const NAMES_MAX = 5;

function IgnoredNotice({ nodes }: { nodes: readonly string[] }) {
  if (nodes.length === 0) return null;
  const more = nodes.length > NAMES_MAX ? ` and ${nodes.length - NAMES_MAX} more` : '';
  return (
    <p className="w-full text-small text-warning [overflow-wrap:anywhere]">
      Not applied on {nodes.slice(0, NAMES_MAX).join(', ')}
      {more}: the agent is too old for overrides. Upgrade it.
    </p>
  );
}

function Setting({ wins, text }: { wins: boolean; text: string }) {
  return (
    <span
      className={cx(
        'inline-flex items-center gap-1 rounded-sm px-1.5',
        wins ? 'bg-accent-tint font-medium text-accent' : 'text-ink-3',
      )}
    >
      {wins && <Check role="img" aria-label="In effect:" className="size-3.5" />}
      {text}
    </span>
  );
}

/** `disk_warning` is `Warning`, unless the check has several warning thresholds. */
export function thresholdLabel(name: string, fields: Thresholds['fields']): string {
  const severity = /_(warning|critical)$/.exec(name)?.[1];
  const isOnly = fields.filter((field) => field.name.endsWith(`_${severity}`)).length === 1;
  const words = isOnly && severity !== undefined ? severity : name.replaceAll('_', ' ');
  return words.charAt(0).toUpperCase() + words.slice(1);
}
