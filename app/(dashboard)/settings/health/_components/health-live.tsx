'use client';
import { useQuery } from '@tanstack/react-query';
import { HEALTH_STATUS } from '@/app/_components/shell/health-status';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { StatusIcon } from '@/app/_components/ui/status';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { cx } from '@/app/_lib/cx';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { useRunningNow } from '@/app/_lib/now';
import { useTRPC } from '@/app/_lib/trpc';
import type { ServerHealth } from '@/common/admin/server-health';
import { formatAge, formatExact } from '@/common/base/format';
import {
  databaseFacts,
  type Fact,
  ingestFacts,
  processFacts,
  serverFacts,
  storeFacts,
} from './prepare-health';

/** The displayed details of the server's keys. */
interface ServerKeys {
  readonly fingerprint: string;
  readonly tls: {
    readonly mode: 'off' | 'own' | 'given';
    readonly notAfterMs: number | null;
  };
}

const TLS_WORDS: Readonly<Record<ServerKeys['tls']['mode'], string>> = {
  off: 'Off',
  own: 'On, self-signed certificate',
  given: 'On, custom certificate',
};

/** Connection details for browsers and agents. */
function connectionFacts({ fingerprint, tls }: ServerKeys): Fact[] {
  return [
    {
      name: 'TLS',
      value: TLS_WORDS[tls.mode],
      ...(tls.mode === 'off' ? { note: 'listening on localhost only' } : {}),
    },
    ...(tls.notAfterMs === null
      ? []
      : [{ name: 'Certificate expires', value: formatExact(tls.notAfterMs, 'UTC') }]),
    { name: 'Key fingerprint', value: fingerprint },
  ];
}

const REFRESH_MS = 5_000;

interface HealthLiveProps {
  readonly first: ServerHealth;
  /** The server's identity, constant while the page is open. */
  readonly keys: ServerKeys;
}

/** Server health, polled every five seconds. The last result remains after an error. */
export function HealthLive({ first, keys }: HealthLiveProps) {
  const trpc = useTRPC();
  const paused = usePausedAtMs() !== null;
  const { data, isError, error, dataUpdatedAt, refetch } = useQuery(
    trpc.health.server.queryOptions(undefined, {
      initialData: first,
      refetchInterval: paused ? false : REFRESH_MS,
    }),
  );
  const servers = serverFacts(data);
  useCopyCall({ title: 'Server health', path: 'health.server', type: 'query' });
  const age = useRunningNow((nowMs) => formatAge(nowMs - dataUpdatedAt));
  return (
    <>
      {isError && (
        <ErrorCard
          title={`The server has not responded for ${age}`}
          action={<Button onClick={() => void refetch()}>Try again</Button>}
        >
          {error.message}. Showing the last reported data.
        </ErrorCard>
      )}
      <HealthSummary health={data} />
      <div className={cx('grid items-start gap-5 lg:grid-cols-2', isError && 'text-ink-3')}>
        <div className="grid gap-5">
          <FactCard title="Process" facts={processFacts(data)} />
          <FactCard title="Agents and reports" facts={ingestFacts(data)} />
        </div>
        <div className="grid gap-5">
          <FactCard title="Database" facts={databaseFacts(data)} />
          {servers.length > 0 && <FactCard title="Servers on this database" facts={servers} />}
          <FactCard title="Connections" facts={connectionFacts(keys)} />
          <FactCard title="Samples" facts={storeFacts(data)} />
        </div>
      </div>
    </>
  );
}

function HealthSummary({ health: { state, problems } }: { health: ServerHealth }) {
  const { kind, sentence } = HEALTH_STATUS[state];
  return (
    <div role="status" className="flex items-start gap-3">
      <StatusIcon kind={kind} className="mt-0.5 size-4" />
      <div className="min-w-0">
        <p className="font-medium">{sentence}</p>
        {problems.map((problem) => (
          <p key={problem} className="text-ink-2 [overflow-wrap:anywhere]">
            {problem}
          </p>
        ))}
      </div>
    </div>
  );
}

interface FactCardProps {
  readonly title: string;
  readonly facts: readonly Fact[];
}

/** Name and value pairs, one per line. */
function FactCard({ title, facts }: FactCardProps) {
  return (
    <Card flush title={title}>
      <dl className="divide-y divide-line">
        {facts.map(({ name, value, note }) => (
          <div key={name} className="flex items-baseline justify-between gap-4 px-4 py-2">
            <dt className="shrink-0 text-ink-2">{name}</dt>
            <dd className="min-w-0 text-right [overflow-wrap:anywhere]">
              {value}
              {note !== undefined && <span className="ml-2 text-small text-ink-3">{note}</span>}
            </dd>
          </div>
        ))}
      </dl>
    </Card>
  );
}
