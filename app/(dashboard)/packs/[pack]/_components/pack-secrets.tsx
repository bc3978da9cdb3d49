'use client';
import { useMutation, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { Badge } from '@/app/_components/ui/badge';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { ConfirmDialog } from '@/app/_components/ui/confirm-dialog';
import { FormError } from '@/app/_components/ui/form-error';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { useTRPC } from '@/app/_lib/trpc';
import type { PackSecretRow } from '@/common/packs/parameters/pack-secret';
import type { RequestedEdit } from './pack-levels';

interface PackSecretsProps {
  readonly pack: string;
  readonly onEnter: (scope: string) => void;
  readonly onEdit: (wanted: RequestedEdit) => void;
}

const REFRESH_MS = 10_000;
const NAMED_MAX = 5;

/** A pack's secrets and the nodes that receive them. Renders nothing if there are none. */
export function PackSecrets({ pack, onEnter, onEdit }: PackSecretsProps) {
  const { packs } = useTRPC();
  const {
    data: rows = [],
    error,
    refetch,
  } = useQuery(packs.secrets.queryOptions({ pack }, { refetchInterval: REFRESH_MS }));
  const [removed, setRemoved] = useState<PackSecretRow>();
  const removal = useMutation(
    packs.removeSecret.mutationOptions({
      onSuccess: () => refetch().then(() => setRemoved(undefined)),
    }),
  );
  function remove(row: PackSecretRow): void {
    if (row.isInFile)
      onEdit({ scope: row.scope, edit: { does: 'set', pack, values: [], without: [row.name] } });
    else setRemoved(row);
  }
  if (rows.length === 0)
    return error && <FormError>Cannot list secrets: {error.message}</FormError>;
  return (
    <Card flush title="Secrets" note="encrypted, and never shown again">
      <ul aria-label="Secrets" className="divide-y divide-line">
        {rows.map((row) => (
          <li
            key={`${row.name} ${row.scope} ${row.isInFile}`}
            className="flex flex-wrap items-start gap-2 p-4"
          >
            <SecretStatus row={row} />
            <Button onClick={() => onEnter(row.scope)}>Replace</Button>
            <Button variant="danger" onClick={() => remove(row)}>
              Remove
            </Button>
          </li>
        ))}
      </ul>
      {removed !== undefined && (
        <ConfirmDialog
          title={`Remove ${removed.name} for ${removed.label}`}
          does="Remove"
          busy={removal.isPending}
          error={removal.error?.message}
          onConfirm={() => removal.mutate({ pack, name: removed.name, scope: removed.scope })}
          onClose={() => setRemoved(undefined)}
        >
          The value is deleted from the server and the nodes. This cannot be undone. They then use
          the secret of a wider scope, if there is one.
        </ConfirmDialog>
      )}
    </Card>
  );
}

function SecretStatus({ row }: { readonly row: PackSecretRow }) {
  const { name, label, isInFile, nodes, withheld, destinations, updatedBy, updatedMs } = row;
  return (
    <div className="flex min-w-0 grow basis-80 flex-col gap-1 [overflow-wrap:anywhere]">
      <p>
        <code className="font-mono font-medium">{name}</code> <Badge>{label}</Badge>
      </p>
      {nodes.length > 0 && <p>Sent to {namesText(nodes)}.</p>}
      {!isInFile && nodes.length + withheld.length === 0 && <p>No node needs it yet.</p>}
      {isInFile && (
        <p className="text-warning">
          Written in a pack file, so every node in this scope receives it. Select Replace to store
          it separately, then remove this copy.
        </p>
      )}
      {[...new Set(withheld.map(({ reason }) => reason))].map((reason) => (
        <p key={reason} className="text-warning">
          <span className="font-medium">
            Not sent to{' '}
            {namesText(withheld.filter((each) => each.reason === reason).map(({ node }) => node))}.
          </span>{' '}
          {reason}
        </p>
      ))}
      <p className="text-small text-ink-3">
        For <code className="font-mono">{destinations.join('; ')}</code> · set by {updatedBy}{' '}
        <RelativeTime atMs={updatedMs} />
      </p>
    </div>
  );
}

function namesText(names: readonly string[]): string {
  const more = names.length > NAMED_MAX ? ` and ${names.length - NAMED_MAX} more` : '';
  return names.slice(0, NAMED_MAX).join(', ') + more;
}
