'use client';

import { useQuery } from '@tanstack/react-query';
import { oneGroupError } from '@/app/_components/group-set/prepare-group-set';
import { GroupSetField } from '@/app/_components/group-set-field';
import { NodePicker } from '@/app/_components/node-picker';
import { SelectField } from '@/app/_components/ui/select-field';
import { TextField } from '@/app/_components/ui/text-field';
import { useTRPC } from '@/app/_lib/trpc';
import type { ThresholdScope, Thresholds } from '@/common/monitoring/threshold';

const KINDS = [
  { value: 'all', label: 'All nodes' },
  { value: 'zone', label: 'A zone' },
  { value: 'group', label: 'A group' },
  { value: 'nodeId', label: 'One node' },
] as const;

/** Keeps the values of the other kinds while the user switches between them. */
export interface ScopeChoice extends ThresholdScope {
  readonly kind: (typeof KINDS)[number]['value'];
}

export function choiceOf(scope: ThresholdScope): ScopeChoice {
  const kind = (['nodeId', 'group', 'zone'] as const).find((key) => scope[key] !== '');
  return { ...scope, kind: kind ?? 'all' };
}

export function scopeOf(choice: ScopeChoice): { scope: ThresholdScope; isComplete: boolean } {
  const all = { zone: '', group: '', nodeId: '', mount: choice.mount.trim() };
  if (choice.kind === 'all') return { scope: all, isComplete: true };
  const value = choice[choice.kind].trim();
  return { scope: { ...all, [choice.kind]: value }, isComplete: value !== '' };
}

interface ScopeFieldsProps {
  readonly choice: ScopeChoice;
  readonly thresholds: Pick<Thresholds, 'zones' | 'hasMounts' | 'hasItems' | 'isOfDevices'>;
  readonly onChange: (choice: ScopeChoice) => void;
}

export function ScopeFields({
  choice,
  thresholds: { zones, hasMounts, hasItems, isOfDevices },
  onChange,
}: ScopeFieldsProps) {
  const trpc = useTRPC();
  const { kind, nodeId } = choice;
  const node = useQuery(
    trpc.nodes.find.queryOptions({ nodeId }, { enabled: nodeId !== '', retry: false }),
  );
  const optionsOf = (names: readonly string[]) =>
    [...new Set(['', ...names])].map((value) => ({ value, label: value || 'Select…' }));
  return (
    <div className="grid items-start gap-4 sm:grid-cols-2">
      <SelectField
        label="Apply to"
        options={KINDS}
        value={kind}
        onChange={(next) => onChange({ ...choice, kind: next })}
      />
      {kind === 'zone' && (
        <SelectField
          label="Zone"
          options={optionsOf(zones)}
          value={choice.zone}
          onChange={(zone) => onChange({ ...choice, zone })}
        />
      )}
      {kind === 'group' && (
        <GroupSetField
          label="Group"
          name="group"
          autoFocus
          placeholder="web"
          validate={oneGroupError}
          value={choice.group}
          onChange={(group) => onChange({ ...choice, group })}
        />
      )}
      {kind === 'nodeId' && (
        <NodePicker
          agentsOnly={!isOfDevices}
          node={node.data}
          onPick={({ id }) => onChange({ ...choice, nodeId: id })}
        />
      )}
      {hasItems && (
        <TextField
          label={hasMounts ? 'Mount' : 'Item'}
          name="mount"
          autoComplete="off"
          spellCheck={false}
          placeholder={hasMounts ? 'All mounts' : 'All items'}
          value={choice.mount}
          onChange={({ target }) => onChange({ ...choice, mount: target.value })}
        />
      )}
    </div>
  );
}
