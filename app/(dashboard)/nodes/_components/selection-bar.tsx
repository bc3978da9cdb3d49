'use client';
import { useQuery } from '@tanstack/react-query';
import { type ReactElement, useId, useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { TextField } from '@/app/_components/ui/text-field';
import { useTRPC } from '@/app/_lib/trpc';
import { SilenceButton } from '@/app/(dashboard)/alerts/_components/silence-button';
import { formatPlural } from '@/common/base/format';
import { groupName } from '@/common/fleet/desired-state';
import { type GroupAction, GroupAssignmentDialog } from './group-assignment-dialog';
import type { NodeSelection } from './use-node-selection';

/** Bulk actions for the selected nodes. It follows the list, so that no row moves when it appears. */
export function SelectionBar({ selection }: { readonly selection: NodeSelection }): ReactElement {
  const [action, setAction] = useState<GroupAction>();
  return (
    <>
      <div className="sticky bottom-16 z-10 flex flex-wrap items-center gap-2 self-start rounded-lg border border-line bg-raised px-4 py-2 shadow-raised md:bottom-4">
        <span role="status" className="mr-2 font-medium">
          {formatPlural(selection.nodes.size, 'node')} selected
        </span>
        <Button onClick={() => setAction('add')}>Add to group</Button>
        <Button onClick={() => setAction('remove')}>Remove from group</Button>
        <SilenceButton nodes={[...selection.nodes.values()]} checks={[]} />
        <Button variant="quiet" onClick={selection.clear}>
          Clear selection
        </Button>
      </div>
      {action !== undefined && (
        <ChooseGroupDialog
          action={action}
          selection={selection}
          onClose={() => setAction(undefined)}
        />
      )}
    </>
  );
}

interface ChooseGroupDialogProps {
  readonly action: GroupAction;
  readonly selection: NodeSelection;
  readonly onClose: () => void;
}

function ChooseGroupDialog({ action, selection, onClose }: ChooseGroupDialogProps): ReactElement {
  const listId = useId();
  const [text, setText] = useState('');
  const isAdding = action === 'add';
  const nodes = [...selection.nodes.values()];
  const known = useQuery(useTRPC().groups.names.queryOptions(undefined, { enabled: isAdding }));
  const assigned = [...new Set(nodes.flatMap(({ groups }) => groups))].sort();
  const offered = isAdding ? (known.data ?? []).map(({ name }) => name) : assigned;
  const { data: group = '', error } = groupName.safeParse(text.trim());
  return (
    <GroupAssignmentDialog
      title={isAdding ? 'Add to group' : 'Remove from group'}
      action={action}
      group={group}
      nodeIds={nodes.map(({ id }) => id)}
      onDone={selection.clear}
      onClose={onClose}
    >
      <TextField
        label="Group"
        name="group"
        list={listId}
        autoComplete="off"
        autoCapitalize="none"
        spellCheck={false}
        value={text}
        onChange={({ target }) => setText(target.value)}
        error={text.trim() === '' ? undefined : error?.issues[0]?.message}
        hint={
          isAdding
            ? 'An existing group, or a new name.'
            : `Assigned to these nodes: ${assigned.join(', ') || 'none'}.`
        }
      />
      <datalist id={listId}>
        {offered.map((name) => (
          <option key={name} value={name} />
        ))}
      </datalist>
      <p className="text-ink-2 [overflow-wrap:anywhere]">
        Nodes: {nodes.map(({ name }) => name).join(', ')}
      </p>
    </GroupAssignmentDialog>
  );
}
