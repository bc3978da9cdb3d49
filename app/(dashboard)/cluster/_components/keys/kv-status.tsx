import { RelativeTime } from '@/app/_components/ui/relative-time';
import type { AuthoredKvRecord } from '@/common/fleet/kv';
import { writerText } from './writer-text';

interface KvStatusProps {
  /** The current value, if any. */
  readonly known: AuthoredKvRecord | null;
  /** Whether it changed while the form was open. */
  readonly isBeaten: boolean;
}

/** Shows the last writer, and the current value if it changed since the form opened. */
export function KvStatus({ known, isBeaten }: KvStatusProps) {
  if (known === null) {
    return isBeaten && <p role="alert">This key was deleted while you were editing.</p>;
  }
  const when = <RelativeTime atMs={known.writtenMs} />;
  if (!isBeaten) {
    return (
      <p className="text-small text-ink-3">
        Updated {when} {writerText(known)}.
      </p>
    );
  }
  return (
    <div role="alert" className="flex flex-col gap-1.5">
      <p className="font-medium">
        {known.author ?? known.writerName} changed this value while you were editing ({when}):
      </p>
      <pre className="max-h-48 overflow-auto rounded-md border border-line bg-canvas p-2 font-mono text-small">
        {known.value}
      </pre>
    </div>
  );
}
