'use client';
import { type FormEvent, type ReactElement, useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { Segmented } from '@/app/_components/ui/segmented';
import { GroupNameField } from '@/app/(dashboard)/compliance/_components/rule-form/group-name-field';
import type { ComplianceMode } from '@/common/compliance/compliance';
import type { RuleReference, RuleSource } from '@/common/packs/rule-form';
import type { RuleChange } from './rule-change-dialog';

interface RuleModesProps {
  readonly reference: RuleReference;
  readonly title: string;
  readonly source: RuleSource;
  readonly onChange: (change: RuleChange) => void;
}

const LABELS = { audit: 'Audit', enforce: 'Enforce' } as const;
const OPTIONS = (['audit', 'enforce'] as const).map((value) => ({ value, label: LABELS[value] }));
const NOTES = {
  audit: 'These nodes will only report the result. Changes that were already made remain.',
  enforce: 'These nodes will remediate the rule whenever it fails, if their host allows it.',
} as const;

/** The audit/enforce switch, for all nodes and for each group. */
export function RuleModes({ reference, title, source, onChange }: RuleModesProps): ReactElement {
  const [added, setAdded] = useState('');
  const general = source.modes.find(({ group }) => group === undefined)?.mode ?? source.fileMode;
  const groups = source.modes.flatMap(({ group, mode }) => (group ? { group, mode } : []));
  const opposite = general === 'audit' ? 'enforce' : 'audit';
  const others = groups.length > 0 ? 'Other nodes' : 'All nodes';
  const set = (group: string, mode: ComplianceMode | null): void =>
    onChange({
      edit: { does: 'set-mode', ...reference, group, mode },
      title: `${LABELS[mode ?? general]} “${title}” on ${group ? `group ${group}` : others.toLowerCase()}`,
      note: NOTES[mode ?? general],
    });

  function add(event: FormEvent): void {
    event.preventDefault();
    if (added.trim() !== '') set(added.trim(), opposite);
  }

  return (
    <Card title="Mode" note="Audit only reports. Enforce also remediates.">
      <ul className="flex flex-col gap-2">
        {[...groups, { group: '', mode: general }].map(({ group, mode }) => (
          <li key={group} className="flex flex-wrap items-center gap-3">
            <span className="w-32 font-medium [overflow-wrap:anywhere]">{group || others}</span>
            <Segmented
              label={`Mode of ${group || others.toLowerCase()}`}
              options={OPTIONS}
              value={mode}
              onChange={(wanted) => set(group, wanted)}
            />
            {group !== '' && (
              <Button
                variant="quiet"
                aria-label={`Remove ${group}`}
                onClick={() => set(group, null)}
              >
                Remove
              </Button>
            )}
          </li>
        ))}
      </ul>
      <form noValidate onSubmit={add} className="mt-4 flex flex-wrap items-start gap-3">
        <GroupNameField label="Group" className="w-64" value={added} onChange={setAdded} />
        <Button type="submit" className="sm:mt-6.5" disabled={added.trim() === ''}>
          {LABELS[opposite]} on this group
        </Button>
      </form>
    </Card>
  );
}
