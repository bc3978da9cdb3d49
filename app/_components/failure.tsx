'use client';
import { usePathname } from 'next/navigation';
import { type ReactNode, useEffect, useState } from 'react';
import { formatExact } from '@/common/base/format';
import { Button } from './ui/button';
import { CopyButton } from './ui/copy-button';
import { ErrorCard } from './ui/error-card';

interface FailureProps {
  readonly error: unknown;
  readonly retry: () => void;
  /** What else a person can do, beside trying again. */
  readonly children?: ReactNode;
}

/** A page that failed, for want of its code or on the server. */
export function Failure(props: FailureProps) {
  return isPartMissing(props.error) ? <PartMissing /> : <ServerFailure {...props} />;
}

/** What still works, what to do, and what to look for in the server's log. */
function ServerFailure({ error, retry, children }: FailureProps) {
  const path = usePathname();
  const [at, setAt] = useState('');
  useEffect(() => setAt(formatExact(Date.now(), 'UTC')), []);
  const detail = [at, path, digestOf(error)].filter(Boolean).join(', ');
  return (
    <ErrorCard
      title="The server failed to render this page"
      action={
        <div className="flex flex-wrap gap-2">
          <Button onClick={retry}>Try again</Button>
          {children}
        </div>
      }
    >
      <p>
        Agents continue to collect and buffer data. If retrying does not help, search the server log
        for:
      </p>
      <p className="mt-1 flex items-center gap-1 font-mono">
        {detail} <CopyButton text={detail} label="Copy details" />
      </p>
    </ErrorCard>
  );
}

/** What Next shows of an error of the server: under the same digest its log has the cause. */
function digestOf(error: unknown): string | undefined {
  if (typeof error !== 'object' || error === null || !('digest' in error)) return undefined;
  return `error ${String(error.digest)}`;
}

/** Of the bundler: code that a page wanted later and did not get. It does not ask for it again. */
function isPartMissing(error: unknown): boolean {
  return error instanceof Error && error.name === 'ChunkLoadError';
}

/** Where the page has to be loaded anew, which must not replace it by nothing at all. */
function PartMissing() {
  const [asking, setAsking] = useState(false);
  const [silent, setSilent] = useState(false);

  async function loadAgain() {
    setAsking(true);
    try {
      await fetch(location.href, { method: 'HEAD' });
      location.reload();
    } catch {
      setAsking(false);
      setSilent(true);
    }
  }

  return (
    <ErrorCard
      title="Part of this page failed to load"
      action={
        <div className="flex flex-wrap items-center gap-3">
          <Button busy={asking} onClick={() => void loadAgain()}>
            Reload page
          </Button>
          <span role="status">{silent && !asking && 'The server is still not responding.'}</span>
        </div>
      }
    >
      The server is not responding or was upgraded after this page was opened. Agents continue to
      collect and buffer data.
    </ErrorCard>
  );
}
