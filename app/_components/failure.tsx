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
  /** Actions in addition to retry. */
  readonly children?: ReactNode;
}

/** Error page for a chunk load failure or server error. */
export function Failure(props: FailureProps) {
  return isChunkLoadError(props.error) ? <ChunkLoadFailure /> : <ServerFailure {...props} />;
}

/** Server error with its impact, next steps and a log reference. */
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

/** Next's digest for a server error, which identifies the cause in the log. */
function digestOf(error: unknown): string | undefined {
  if (typeof error !== 'object' || error === null || !('digest' in error)) return undefined;
  return `error ${String(error.digest)}`;
}

/** Whether a lazy chunk failed to load. The bundler does not retry. */
function isChunkLoadError(error: unknown): boolean {
  return error instanceof Error && error.name === 'ChunkLoadError';
}

/** Offers the required page reload without risking a blank page. */
function ChunkLoadFailure() {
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
