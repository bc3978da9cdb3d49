'use client';
import { useQuery } from '@tanstack/react-query';
import { Card } from '@/app/_components/ui/card';
import { useTRPC } from '@/app/_lib/trpc';
import { formatPlural } from '@/common/base/format';
import { FileDifference } from './file-difference';

interface SourceNoteProps {
  readonly scope: string;
  readonly revision: number;
  /** Display name of the source directory. */
  readonly source: string;
  /** The revision that matched the source. */
  readonly sourced: number;
}

/** The files' source, such as a repository, and subsequent edits on the server. */
export function SourceNote({ scope, revision, source, sourced }: SourceNoteProps) {
  const { packs } = useTRPC();
  const { data = [] } = useQuery(
    packs.differences.queryOptions(
      { scope, from: sourced, to: revision },
      { enabled: sourced !== revision },
    ),
  );
  const edited =
    data.length === 0
      ? 'matches the source'
      : `${formatPlural(data.length, 'file')} modified on this server`;
  return (
    <Card title={`From ${source}`} note={edited}>
      {data.length === 0 ? (
        <p className="text-ink-2">
          You can still edit files here. Differences from the source will be listed.
        </p>
      ) : (
        <div className="flex flex-col gap-4">
          {data.map((file) => (
            <FileDifference key={file.path} file={file} />
          ))}
        </div>
      )}
    </Card>
  );
}
