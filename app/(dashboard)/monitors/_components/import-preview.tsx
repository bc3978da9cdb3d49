import type { ReactElement } from 'react';
import { Table, TableHead, Td } from '@/app/_components/ui/table';
import { formatPlural } from '@/common/base/format';
import type {
  ImportedChannel,
  ImportedLine,
  MonitorImport,
} from '@/common/monitoring/monitor-view';
import { targetText } from './monitor-form';

const TABLE = 'rounded-md border border-line [overflow-wrap:anywhere]';
const ORDER = ['error', 'unsupported', 'add', 'exists'] as const;

/** What needs attention comes first. */
function sorted<Row extends ImportedLine | ImportedChannel>(rows: readonly Row[]): Row[] {
  const rank = ({ outcome, notes = [] }: Row): number =>
    2 * ORDER.indexOf(outcome) + Number(notes.length === 0);
  return rows.toSorted((one, other) => rank(one) - rank(other));
}

export function ImportPreview({ result }: { result: MonitorImport }): ReactElement {
  const { lines, tool, channels = [], notes = [] } = result;
  const [errors, unsupported, added, skipped] = ORDER.map(
    (wanted) => lines.filter(({ outcome }) => outcome === wanted).length,
  );
  return (
    <div className="flex flex-col gap-3">
      <p role="status" className="font-medium">
        {tool === undefined
          ? `${added} new, ${skipped} skipped, ${errors} invalid.`
          : `${tool}: ${added} new, ${skipped} already here, ${unsupported} not supported.`}
        {errors !== 0 && ' Correct or remove the invalid lines.'}
      </p>
      {notes.length > 0 && (
        <ul className="list-disc pl-5 text-ink-2 [overflow-wrap:anywhere]">
          {notes.map((note) => (
            <li key={note}>{note}</li>
          ))}
        </ul>
      )}
      {channels.length > 0 && (
        <Table caption="Channels" className={TABLE}>
          <TableHead columns={['Channel']} />
          <tbody>
            {sorted(channels).map((channel) => (
              <tr key={channel.name}>
                <Entry {...channel} title={channel.name} details={channelDetails(channel)} />
              </tr>
            ))}
          </tbody>
        </Table>
      )}
      <Table caption="Preview" className={TABLE}>
        <TableHead columns={tool === undefined ? ['Line', 'Monitor'] : ['Monitor']} />
        <tbody>
          {sorted(lines).map((line) => (
            <tr key={line.line}>
              {tool === undefined && <Td className="w-16 tabular-nums">{line.line}</Td>}
              <Entry
                {...line}
                title={line.definition?.title ?? line.title}
                details={monitorDetails(line)}
              />
            </tr>
          ))}
        </tbody>
      </Table>
    </div>
  );
}

function monitorDetails({ outcome, definition }: ImportedLine): string[] {
  if (definition === null) return [];
  const own = [...(definition.paused ? ['paused'] : []), ...definition.tags];
  return [targetText(definition), ...(outcome === 'exists' ? ['already exists'] : own)];
}

function channelDetails({ outcome, target, routed }: ImportedChannel): string[] {
  return [
    target,
    outcome === 'exists' ? 'already exists' : '',
    routed > 0 ? `new route for ${formatPlural(routed, 'monitor')}` : '',
  ].filter(Boolean);
}

interface EntryProps extends Pick<ImportedLine, 'outcome' | 'error' | 'notes'> {
  readonly title: string | undefined;
  readonly details: readonly string[];
}

function Entry({ title, details, outcome, error, notes = [] }: EntryProps): ReactElement {
  return (
    <Td className="py-1.5">
      {title}
      {details.length > 0 && (
        <>
          {' '}
          <span className="ml-1 text-small text-ink-3">{details.join(' · ')}</span>
        </>
      )}
      {outcome === 'error' && <span className="text-critical">{error}</span>}
      {outcome === 'unsupported' && (
        <p className="text-critical text-small">Not imported: {error.replace(/\.?$/, '.')}</p>
      )}
      {notes.length > 0 && <p className="text-small text-ink-2">{notes.join(' ')}</p>}
    </Td>
  );
}
