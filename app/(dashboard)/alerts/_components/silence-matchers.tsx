import { X } from 'lucide-react';
import { NodePicker } from '@/app/_components/node-picker';
import { Chip } from '@/app/_components/ui/chip';
import { ChipSet } from '@/app/_components/ui/chip-set';
import { FormError } from '@/app/_components/ui/form-error';
import { MatcherFields } from './matcher-fields';
import type { SilenceErrors, SilenceFields } from './silence-form';

export interface SilencePartProps {
  readonly fields: SilenceFields;
  readonly errors: SilenceErrors;
  readonly onChange: (change: Partial<SilenceFields>) => void;
}

/** Selects the alerts to silence. */
export function SilenceMatchers({ fields, errors, onChange }: SilencePartProps) {
  const { nodes } = fields;
  return (
    <>
      <NodePicker
        node={undefined}
        placeholder={nodes.length > 0 ? 'add another node' : 'all nodes'}
        onPick={({ id, name }) =>
          onChange({ nodes: [...nodes.filter((node) => node.id !== id), { id, name }] })
        }
      />
      {nodes.length > 0 && (
        <ChipSet label="Nodes">
          {nodes.map((node) => (
            <Chip
              key={node.id}
              pressed
              onPress={() => onChange({ nodes: nodes.filter((other) => other !== node) })}
            >
              <span className="max-w-48 truncate">{node.name}</span>
              <X aria-label=", remove" className="size-3.5" />
            </Chip>
          ))}
        </ChipSet>
      )}
      <FormError>{errors.nodes}</FormError>
      <MatcherFields
        groupLabel={nodes.length > 0 ? 'Limit to groups' : 'In groups'}
        fields={fields}
        errors={errors}
        onChange={onChange}
      />
    </>
  );
}
