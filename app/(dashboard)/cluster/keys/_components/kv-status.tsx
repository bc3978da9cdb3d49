import { RelativeTime } from '@/app/_components/ui/relative-time';
import type { KvRecord } from '@/common/fleet/kv';

interface KvStatusProps {
  /** The current value, if any. */
  readonly known: KvRecord | null;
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
        Updated {when} by {known.writerName}.
      </p>
    );
  }
  return (
    <div role="alert" className="flex flex-col gap-1.5">
      <p className="font-medium">
        {known.writerName} changed this value while you were editing ({when}):
      </p>
      <pre className="max-h-48 overflow-auto rounded-md border border-line bg-canvas p-2 font-mono text-small">
        {known.value}
      </pre>
    </div>
  );
}
