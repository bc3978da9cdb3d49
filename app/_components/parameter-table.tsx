import { OverriddenValues } from '@/app/_components/overridden-values';
import { Badge } from '@/app/_components/ui/badge';
import { RowTh, Table, Td, Th } from '@/app/_components/ui/table';
import { formatPlural } from '@/common/base/format';
import type { ParameterView } from '@/common/monitoring/check-view';
import { parameterSource } from '@/common/packs/parameters/parameter-source';

interface ParameterTableProps {
  readonly parameters: readonly ParameterView[];
  /** Total nodes examined. Values used by fewer show a count. */
  readonly of: number;
}

/** Effective values and where they are set. */
export function ParameterTable({ parameters, of }: ParameterTableProps) {
  return (
    <Table caption="Parameters" className="cards-on-phones">
      <thead>
        <tr>
          <Th>Parameter</Th>
          <Th numeric>Value</Th>
          <Th>Source</Th>
        </tr>
      </thead>
      <tbody>
        {parameters.map((view) => (
          <ParameterRow key={JSON.stringify(view.parameter)} view={view} of={of} />
        ))}
      </tbody>
    </Table>
  );
}

function ParameterRow({ view: { parameter, nodes }, of }: { view: ParameterView; of: number }) {
  const { name, type, value, unit, isSecret, place, help } = parameter;
  const hidden = parameter.level === 'core' ? 'not set' : 'set (hidden)';
  const shown = isSecret ? hidden : `${value} ${unit}`.trim();
  return (
    <tr>
      <RowTh className="align-top">
        <code className="font-mono">{name}</code>{' '}
        <span className="text-small font-normal text-ink-3">{type}</span>
        {help !== '' && <span className="block text-small text-ink-3">{help}</span>}
      </RowTh>
      <Td numeric label="Value" className="align-top font-mono">
        <span className="inline-block max-w-sm sm:min-w-48 [overflow-wrap:anywhere]">{shown}</span>
      </Td>
      <Td label="Source" className="align-top whitespace-nowrap">
        <span title={place}>
          <Badge>{parameterSource(parameter)}</Badge>
          {nodes < of && (
            <span className="ml-2 text-small text-ink-3">{formatPlural(nodes, 'node')}</span>
          )}
          <OverriddenValues parameter={parameter} />
        </span>
      </Td>
    </tr>
  );
}
