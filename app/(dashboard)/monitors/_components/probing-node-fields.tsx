'use client';

import { useQuery } from '@tanstack/react-query';
import { X } from 'lucide-react';
import type { ReactElement } from 'react';
import { GroupSetField } from '@/app/_components/group-set-field';
import { NodePicker } from '@/app/_components/node-picker';
import { Chip } from '@/app/_components/ui/chip';
import { ChipSet } from '@/app/_components/ui/chip-set';
import { SelectField } from '@/app/_components/ui/select-field';
import { useTRPC } from '@/app/_lib/trpc';
import { formatPlural } from '@/common/base/format';
import { type MonitorFieldsProps, Section } from './form-parts';

const COUNTS = ['1', '2', '3', '4', '5'].map((value) => ({ value, label: value }));

export function ProbingNodes(props: MonitorFieldsProps): ReactElement {
  const { form, errors, onChange } = props;
  const { nodes } = form;
  const count = nodes.length || Number(form.probes);
  const problem = errors.quorum ?? errors.probes;
  return (
    <Section summary="Probing nodes" note={formatPlural(count, 'node')}>
      <div className="flex flex-col gap-2">
        <NodePicker
          agentsOnly
          node={undefined}
          placeholder="Automatic, or add nodes"
          onPick={({ id }) => onChange({ nodes: [...new Set([...nodes, id])] })}
        />
        {nodes.length > 0 && (
          <ChipSet label="Selected nodes">
            {nodes.map((id) => (
              <Chip
                key={id}
                pressed
                onPress={() => onChange({ nodes: nodes.filter((other) => other !== id) })}
              >
                <NodeName id={id} />
                <X aria-label=", remove" className="size-3.5" />
              </Chip>
            ))}
          </ChipSet>
        )}
      </div>
      {nodes.length === 0 && (
        <>
          <GroupSetField
            name="group"
            label="From group"
            placeholder="All nodes"
            value={form.group}
            error={errors.group}
            onChange={(group) => onChange({ group })}
          />
          <SelectField
            label="Number of nodes"
            options={COUNTS}
            value={form.probes}
            onChange={(probes) => onChange({ probes })}
          />
        </>
      )}
      <SelectField
        label="Nodes that must agree"
        options={COUNTS}
        value={form.quorum}
        onChange={(quorum) => onChange({ quorum })}
        hint={
          problem === undefined ? (
            'The target is down if this many nodes report it down.'
          ) : (
            <span role="alert" className="text-critical">
              {problem}
            </span>
          )
        }
      />
    </Section>
  );
}

function NodeName({ id }: { id: string }) {
  const { data } = useQuery(useTRPC().nodes.find.queryOptions({ nodeId: id }, { retry: false }));
  return <span className="max-w-40 truncate">{data?.name ?? id}</span>;
}
