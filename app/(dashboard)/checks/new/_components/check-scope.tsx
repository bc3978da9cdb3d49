'use client';

import { useQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { GroupSetField } from '@/app/_components/group-set-field';
import { NodePicker } from '@/app/_components/node-picker';
import { FormError } from '@/app/_components/ui/form-error';
import { SelectField } from '@/app/_components/ui/select-field';
import { useTRPC } from '@/app/_lib/trpc';

const KINDS = [
  { value: 'all', label: 'All nodes' },
  { value: 'group', label: 'A group' },
  { value: 'node', label: 'One node' },
] as const;

/** Keeps the values of the other kinds while the user switches between them. */
export interface CheckScope {
  readonly kind: (typeof KINDS)[number]['value'];
  readonly group: string;
  readonly nodeId: string;
}

/** The scope as a target expression; empty while it is incomplete. */
export function targetsOf({ kind, group, nodeId }: CheckScope): string {
  return { all: '*', group: group.trim(), node: nodeId && `node::${nodeId}` }[kind];
}

export function scopeInput({ kind, group, nodeId }: CheckScope): {
  group?: string;
  nodeId?: string;
} {
  return { all: {}, group: { group }, node: { nodeId } }[kind];
}

interface CheckScopeFieldsProps {
  readonly scope: CheckScope;
  readonly error: string | undefined;
  /** Whether an incomplete scope is an error yet. */
  readonly isTried: boolean;
  readonly onChange: (scope: CheckScope) => void;
}

export function CheckScopeFields({
  scope,
  error,
  isTried,
  onChange,
}: CheckScopeFieldsProps): ReactElement {
  const { kind, group, nodeId } = scope;
  const node = useQuery(
    useTRPC().nodes.find.queryOptions({ nodeId }, { enabled: nodeId !== '', retry: false }),
  );
  return (
    <>
      <SelectField
        label="Apply to"
        options={KINDS}
        value={kind}
        onChange={(next) => onChange({ ...scope, kind: next })}
      />
      {kind === 'group' && (
        <GroupSetField
          label="Group"
          name="group"
          placeholder="web & !canary"
          value={group}
          error={error}
          onChange={(next) => onChange({ ...scope, group: next })}
        />
      )}
      {kind === 'node' && (
        <NodePicker
          agentsOnly
          node={node.data}
          onPick={({ id }) => onChange({ ...scope, nodeId: id })}
        />
      )}
      {isTried && targetsOf(scope) === '' && <FormError>Select a {kind}.</FormError>}
    </>
  );
}
