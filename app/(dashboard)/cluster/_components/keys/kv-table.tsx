import { RelativeTime } from '@/app/_components/ui/relative-time';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import type { AuthoredKvList } from '@/common/fleet/kv';
import { LocalTime } from '../../../alerts/_components/local-time';
import { writerText } from './writer-text';

interface KvTableProps {
  readonly list: AuthoredKvList;
  readonly onOpen: (key: string) => void;
}

/** Keys with value previews and writers. */
export function KvTable({ list: { records }, onOpen }: KvTableProps) {
  if (records.length === 0) {
    return (
      <p className="p-4 text-ink-2">
        No keys found. The agents of a zone share these values, and their checks and generated files
        can read them.
      </p>
    );
  }
  return (
    <Table caption="Values" className="[&_tbody_tr:last-child>*]:border-b-0">
      <TableHead columns={['Key', 'Value', 'Updated']} />
      <tbody>
        {records.map((record) => (
          <tr key={record.key} className="hover:bg-hover/60">
            <RowTh>
              <button
                type="button"
                className="touch-target text-left font-mono font-medium [overflow-wrap:anywhere] hover:underline"
                onClick={() => onOpen(record.key)}
              >
                {record.key}
              </button>
            </RowTh>
            <Td className="max-w-md truncate font-mono">{record.value}</Td>
            <Td>
              <RelativeTime atMs={record.writtenMs} /> {writerText(record)}
              {record.expiresMs !== null && (
                <span className="block text-small text-ink-3">
                  until <LocalTime atMs={record.expiresMs} />
                </span>
              )}
            </Td>
          </tr>
        ))}
      </tbody>
    </Table>
  );
}
