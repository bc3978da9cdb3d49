import Link from 'next/link';
import { OverriddenValues } from '@/app/_components/overridden-values';
import { Badge } from '@/app/_components/ui/badge';
import { Disclosure } from '@/app/_components/ui/disclosure';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { filesText } from '@/app/_lib/files-text';
import type { PackDescriptor, ReportedParameter } from '@/common/base/pack-descriptor';
import { parameterSource } from '@/common/packs/parameters/parameter-source';
import { isOverridden } from './prepare-packs';

interface PackPartProps {
  readonly pack: PackDescriptor;
  /** Whether the parameters are expanded. */
  readonly isOpen: boolean;
}

/** An active pack: origin, parameters with their sources, and files. */
export function PackPart({ pack, isOpen }: PackPartProps) {
  const { name, version, summary, level, directories, parameters, notLoaded } = pack;
  const overridden = parameters.filter(isOverridden).length;
  return (
    <li className="px-4 py-2.5">
      <Disclosure
        key={String(isOpen)}
        open={isOpen}
        summary={name}
        note={[version, ...(overridden === 0 ? [] : [`${overridden} overridden`]), summary].join(
          ' · ',
        )}
      >
        <div className="mt-2 flex min-w-0 flex-col gap-3 pl-6 max-sm:pl-0">
          <ol className="text-small text-ink-2" aria-label={`Sources of ${name}`}>
            {directories.map((directory) => (
              <li key={directory.path} className="flex items-baseline gap-2 py-0.5">
                <Badge>{directory.level}</Badge>
                <code className="min-w-0 font-mono [overflow-wrap:anywhere]">{directory.path}</code>
                {directory.level === level && <span className="text-ink-3">active</span>}
              </li>
            ))}
          </ol>
          {parameters.length > 0 && <Parameters pack={pack} />}
          <p className="text-small text-ink-3">
            {filesText(pack)}.{' '}
            <Link href={`/packs/${encodeURIComponent(name)}`} className="text-accent underline">
              View pack across all nodes
            </Link>
          </p>
          {notLoaded.length > 0 && (
            <p className="text-small text-warning [overflow-wrap:anywhere]">
              Not loaded (unsupported type): {notLoaded.join(', ')}
            </p>
          )}
        </div>
      </Disclosure>
    </li>
  );
}

function Parameters({ pack: { name, parameters } }: { pack: PackDescriptor }) {
  return (
    <Table
      caption={`Parameters of ${name}`}
      className="cards-on-phones rounded-md border border-line bg-canvas [&_tbody_tr:last-child>*]:border-b-0"
    >
      <TableHead columns={['Parameter', 'Value', 'Source']} />
      <tbody>
        {parameters.map((parameter) => (
          <Parameter key={parameter.name} parameter={parameter} />
        ))}
      </tbody>
    </Table>
  );
}

function Parameter({ parameter }: { parameter: ReportedParameter }) {
  const { name, type, help, unit, isSecret, value, level, place } = parameter;
  return (
    <tr className="align-top">
      <RowTh className="max-w-sm align-top">
        <code className="font-mono">{name}</code>{' '}
        <span className="text-small text-ink-3">{type}</span>
        <span className="block text-small text-ink-3 [overflow-wrap:anywhere]">{help}</span>
      </RowTh>
      <Td label="Value" className="align-top">
        {isSecret ? (
          <span className="text-ink-3">{level === 'core' ? 'not set' : 'set (hidden)'}</span>
        ) : (
          <code className="font-mono whitespace-pre-wrap [overflow-wrap:anywhere]">{value}</code>
        )}
        {unit !== '' && <span className="text-ink-3"> {unit}</span>}
        {isOverridden(parameter) && !isSecret && (
          <span className="block text-small text-ink-3">default: {parameter.default || '""'}</span>
        )}
      </Td>
      <Td label="Source" className="align-top">
        <span title={place}>
          <Badge>{parameterSource(parameter)}</Badge>
        </span>
        <OverriddenValues parameter={parameter} />
      </Td>
    </tr>
  );
}
