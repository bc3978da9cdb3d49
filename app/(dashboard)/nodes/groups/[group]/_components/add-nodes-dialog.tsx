'use client';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { type ReactElement, useState } from 'react';
import { CheckField } from '@/app/_components/ui/check-field';
import { FormError } from '@/app/_components/ui/form-error';
import { TextField } from '@/app/_components/ui/text-field';
import { useTRPC } from '@/app/_lib/trpc';
import { formatCount } from '@/common/base/format';
import { GroupAssignmentDialog } from '../../../_components/group-assignment-dialog';
import { useNodeSelection } from '../../../_components/use-node-selection';

const OFFERED = 20;

interface AddNodesDialogProps {
  readonly group: string;
  readonly onClose: () => void;
}

/** Searches for nodes and assigns the group to the selected ones. */
export function AddNodesDialog({ group, onClose }: AddNodesDialogProps): ReactElement {
  const [query, setQuery] = useState('');
  const { nodes, select } = useNodeSelection();
  const { data, error } = useQuery(
    useTRPC().nodes.list.queryOptions(
      { query: query.trim(), sort: 'name', descending: false, pageSize: OFFERED },
      { placeholderData: keepPreviousData, gcTime: 0 },
    ),
  );
  return (
    <GroupAssignmentDialog
      title={`Add nodes to ${group}`}
      action="add"
      group={group}
      nodeIds={[...nodes.keys()]}
      onDone={onClose}
      onClose={onClose}
    >
      <TextField
        label="Search"
        name="search"
        autoComplete="off"
        spellCheck={false}
        maxLength={128}
        value={query}
        onChange={({ target }) => setQuery(target.value)}
        onKeyDown={(event) => {
          // Enter would submit an unfinished selection.
          if (event.key === 'Enter') event.preventDefault();
        }}
        hint="By name, host name, operating system or group."
      />
      <FormError>{error?.message}</FormError>
      <fieldset className="min-w-0 [overflow-wrap:anywhere]">
        <legend className="mb-1.5 font-medium">Nodes</legend>
        {data?.rows.map((row) => {
          const isAssigned = row.groups.includes(group);
          return (
            <CheckField
              key={row.id}
              label={row.name}
              checked={isAssigned || nodes.has(row.id)}
              disabled={isAssigned}
              onChange={(isOn) => select([row], isOn)}
            />
          );
        })}
        {data?.total === 0 && <p className="text-ink-2">No matching nodes.</p>}
        {data !== undefined && data.total > OFFERED && (
          <p className="text-small text-ink-3">
            Showing {OFFERED} of {formatCount(data.total)}. Search to find the others.
          </p>
        )}
      </fieldset>
      {nodes.size > 0 && (
        <p className="text-ink-2 [overflow-wrap:anywhere]">
          Selected: {Array.from(nodes.values(), ({ name }) => name).join(', ')}
        </p>
      )}
    </GroupAssignmentDialog>
  );
}
