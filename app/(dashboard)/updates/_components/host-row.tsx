'use client';

import { useQuery } from '@tanstack/react-query';
import Link from 'next/link';
import { type ReactElement, useState } from 'react';
import { Badge } from '@/app/_components/ui/badge';
import { Button } from '@/app/_components/ui/button';
import { FormError } from '@/app/_components/ui/form-error';
import { OutputText } from '@/app/_components/ui/output-text';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { useMayEdit } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';
import {
  changeText,
  failedStatusText,
  isInTurn,
  type PatchHostRow,
  waveText,
} from '@/common/patching/patch-run';
import { HostStatus } from './patch-status';
import { RunAction } from './run-action';

interface HostRowProps {
  readonly runId: number;
  readonly host: PatchHostRow;
}

export function HostRow({ runId, host }: HostRowProps): ReactElement {
  const { nodeId, name, wave, state, reason, roles, isOut, sinceMs } = host;
  const mayEdit = useMayEdit();
  const [choice, setChoice] = useState<boolean>();
  const isOpen = choice ?? state === 'failed';
  return (
    <li className="flex flex-col gap-2 px-4 py-3 [overflow-wrap:anywhere]">
      <div className="flex flex-wrap items-center gap-x-3 gap-y-1">
        <Link
          href={`/nodes/${nodeId}`}
          prefetch={false}
          className="font-medium text-accent hover:underline"
        >
          {name}
        </Link>
        <HostStatus host={host} />
        {isInTurn(state) && state !== 'returning' && host.serving && <Badge>In service</Badge>}
        <span className="text-small text-ink-3">
          {wave > 0 && `Wave ${waveText(wave)} · `}
          <RelativeTime atMs={sinceMs} />
        </span>
        {roles.map((role) => (
          <Badge key={role}>{role}</Badge>
        ))}
        <span className="ml-auto flex gap-2">
          {mayEdit && state === 'failed' && (
            <>
              <RunAction action="retry" id={runId} host={host} />
              <RunAction action={isOut ? 'release' : 'skip'} id={runId} host={host} />
            </>
          )}
          {wave > 0 && state !== 'waiting' && (
            <Button
              variant="quiet"
              aria-expanded={isOpen}
              aria-label={`Details of ${name}`}
              onClick={() => setChoice(!isOpen)}
            >
              Details
            </Button>
          )}
        </span>
      </div>
      {reason !== '' && <p className="text-ink-2">{reason}</p>}
      {state === 'failed' && isOut && (
        <p>This host {failedStatusText(host)}. No other member of its services starts meanwhile.</p>
      )}
      {isOpen && <HostDetails key={state} runId={runId} host={host} />}
    </li>
  );
}

function HostDetails({ runId, host: { nodeId, state } }: HostRowProps): ReactElement {
  const { data, error } = useQuery(
    useTRPC().patches.host.queryOptions(
      { id: runId, node: nodeId },
      { staleTime: 0, refetchInterval: isInTurn(state) && 2_000 },
    ),
  );
  if (data === undefined) return <FormError>{error?.message}</FormError>;
  return (
    <>
      {data.packages.length > 0 && (
        <ul aria-label="Changed packages" className="font-mono text-small">
          {data.packages.map((change) => (
            <li key={change.name}>{changeText(change)}</li>
          ))}
        </ul>
      )}
      <OutputText text={data.output.trim() || 'No output.'} />
    </>
  );
}
