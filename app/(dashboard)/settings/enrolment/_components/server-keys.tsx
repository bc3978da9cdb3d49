'use client';
import { useMutation, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { ConfirmDialog } from '@/app/_components/ui/confirm-dialog';
import { CopyButton } from '@/app/_components/ui/copy-button';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { Status, type StatusKind } from '@/app/_components/ui/status';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { useInstallation } from '@/app/_lib/installation';
import { useTRPC } from '@/app/_lib/trpc';
import { REMOTE_ACCESS_ADVICE } from '@/common/admin/installation';
import { formatExact, formatPlural } from '@/common/base/format';
import type { ServerKeysView, TlsView } from '@/common/fleet/enrolment';

const WORDS: Readonly<Record<TlsView['mode'], string>> = {
  off: 'Off: the server listens on localhost only. It generates a certificate once it accepts remote connections.',
  own: 'On, with a self-signed certificate. Agents verify its pin; browsers ask for confirmation once.',
  given: 'On, with a custom certificate.',
};

/** TLS settings for browser and agent connections. */
function TlsFacts({ tls }: { tls: TlsView }) {
  const advice = REMOTE_ACCESS_ADVICE[useInstallation().kind];
  return (
    <dl className="grid grid-cols-[auto_minmax(0,1fr)] gap-x-6 gap-y-2 px-4 py-3">
      <dt className="text-ink-3">TLS</dt>
      <dd>
        {WORDS[tls.mode]}
        {tls.mode === 'off' && (
          <p>
            {advice.text} <code className="font-mono">{advice.code}</code>
          </p>
        )}
      </dd>
      {tls.spkiPin !== '' && (
        <>
          <dt className="text-ink-3">Pin</dt>
          <dd className="-my-1.5 flex items-center gap-1">
            <span className="min-w-0 font-mono [overflow-wrap:anywhere]">{tls.spkiPin}</span>
            <CopyButton text={tls.spkiPin} label="Copy pin" />
          </dd>
        </>
      )}
      {tls.notAfterMs !== null && (
        <>
          <dt className="text-ink-3">Expires</dt>
          <dd suppressHydrationWarning>{formatExact(tls.notAfterMs)}</dd>
        </>
      )}
    </dl>
  );
}

type Key = ServerKeysView['keys'][number];

interface ServerKeysProps {
  readonly first: ServerKeysView;
  readonly mayRotate: boolean;
}

/** The server's identity key and TLS settings. */
export function ServerKeys({ first, mayRotate }: ServerKeysProps) {
  const trpc = useTRPC();
  const { data, refetch } = useQuery(
    trpc.enrolment.keys.queryOptions(undefined, { initialData: first }),
  );
  const [rotating, setRotating] = useState(false);
  const [leaving, setLeaving] = useState<Key>();
  return (
    <Card
      flush
      title="Server keys"
      note={
        data.agentsOnOldKey > 0 &&
        `${formatPlural(data.agentsOnOldKey, 'agent')} using an older key`
      }
      actions={mayRotate && <Button onClick={() => setRotating(true)}>New key</Button>}
    >
      <p className="px-4 pt-3 text-ink-2">
        Agents verify a server key before sending any data. Each join string contains the
        fingerprint before the @.
      </p>
      <KeyTable keys={data.keys} onRetire={mayRotate ? setLeaving : undefined} />
      <TlsFacts tls={data.tls} />
      {rotating && (
        <RotateDialog
          onDone={() => {
            setRotating(false);
            void refetch();
          }}
          onClose={() => setRotating(false)}
        />
      )}
      {leaving !== undefined && (
        <RetireDialog
          keyId={leaving.id}
          fingerprint={leaving.fingerprint}
          agentsOnOldKey={data.agentsOnOldKey}
          onDone={() => {
            setLeaving(undefined);
            void refetch();
          }}
          onClose={() => setLeaving(undefined)}
        />
      )}
    </Card>
  );
}

const KEY_STATUS: Readonly<Record<Key['state'], { kind: StatusKind; word: string }>> = {
  current: { kind: 'ok', word: 'In use' },
  active: { kind: 'pending', word: 'Previous, still valid' },
  retired: { kind: 'revoked', word: 'Retired' },
};

interface KeyTableProps {
  readonly keys: ServerKeysView['keys'];
  readonly onRetire: ((key: Key) => void) | undefined;
}

function KeyTable({ keys, onRetire }: KeyTableProps) {
  return (
    <Table caption="Server keys" className="cards-on-phones">
      <TableHead columns={['Fingerprint', 'State', 'Created']} action="Actions" />
      <tbody>
        {keys.map((key) => (
          <tr key={key.id}>
            <RowTh className="font-mono">
              <span className="inline-flex items-center gap-1">
                {key.fingerprint}
                <CopyButton text={key.fingerprint} label="Copy fingerprint" />
              </span>
            </RowTh>
            <Td label="State">
              <Status {...KEY_STATUS[key.state]} />
            </Td>
            <Td label="Created">
              <RelativeTime atMs={key.createdMs} />
            </Td>
            <Td className="sm:text-right">
              {onRetire !== undefined && key.state === 'active' && (
                <Button onClick={() => onRetire(key)}>Retire</Button>
              )}
            </Td>
          </tr>
        ))}
      </tbody>
    </Table>
  );
}

interface RotateDialogProps {
  readonly onDone: () => void;
  readonly onClose: () => void;
}

function RotateDialog({ onDone, onClose }: RotateDialogProps) {
  const trpc = useTRPC();
  const rotate = useMutation(trpc.enrolment.rotateServerKey.mutationOptions({ onSuccess: onDone }));
  return (
    <ConfirmDialog
      harmless
      title="New server key"
      does="Generate key"
      busy={rotate.isPending}
      error={rotate.error?.message}
      onConfirm={() => rotate.mutate()}
      onClose={onClose}
    >
      <p>
        The current key signs the new one, and agents receive it when they connect. The old key
        stays valid until you retire it. Unused join strings stop working because they refer to the
        old key.
      </p>
    </ConfirmDialog>
  );
}

interface RetireDialogProps extends RotateDialogProps {
  readonly keyId: string;
  readonly fingerprint: string;
  readonly agentsOnOldKey: number;
}

function RetireDialog({ keyId, fingerprint, agentsOnOldKey, onDone, onClose }: RetireDialogProps) {
  const trpc = useTRPC();
  const retire = useMutation(trpc.enrolment.retireServerKey.mutationOptions({ onSuccess: onDone }));
  return (
    <ConfirmDialog
      title="Retire server key"
      does="Retire key"
      {...(agentsOnOldKey > 0 ? { typedName: 'retire' } : {})}
      busy={retire.isPending}
      error={retire.error?.message}
      onConfirm={() => retire.mutate({ keyId })}
      onClose={onClose}
    >
      <p>
        The server will no longer authenticate with <span className="font-mono">{fingerprint}</span>
        . This cannot be undone.
      </p>
      <p>
        {agentsOnOldKey === 0
          ? 'All known agents have a newer key.'
          : `${formatPlural(agentsOnOldKey, 'agent has', 'agents have')} not received a newer key yet. Wait for them to connect.`}
      </p>
    </ConfirmDialog>
  );
}
