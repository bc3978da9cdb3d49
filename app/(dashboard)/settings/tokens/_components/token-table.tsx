'use client';
import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import { Badge } from '@/app/_components/ui/badge';
import { Button } from '@/app/_components/ui/button';
import { ConfirmDialog } from '@/app/_components/ui/confirm-dialog';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { Status } from '@/app/_components/ui/status';
import { RowTh, Table, Td, Th } from '@/app/_components/ui/table';
import { cx } from '@/app/_lib/cx';
import { useNow } from '@/app/_lib/now';
import { useTRPC } from '@/app/_lib/trpc';
import type { TokenRow } from '@/common/admin/api-token';
import { formatAge, formatExact } from '@/common/base/format';

const SOON_MS = 7 * 86_400_000;

interface TokenStateProps {
  readonly revoked: boolean;
  readonly expiresMs: number;
}

/** Whether a token is still valid, and for how long. */
function TokenState({ revoked, expiresMs }: TokenStateProps) {
  const leftMs = useNow((nowMs) => Math.floor((expiresMs - nowMs) / 1_000) * 1_000);
  if (revoked) return <Status kind="revoked" word="Revoked" />;
  return (
    <span title={formatExact(expiresMs)} suppressHydrationWarning>
      {leftMs <= 0 ? (
        <Status kind="stale" word="Expired" />
      ) : (
        <Status kind={leftMs < SOON_MS ? 'warning' : 'ok'} word={`${formatAge(leftMs)} left`} />
      )}
    </span>
  );
}

interface TokenTableProps {
  readonly tokens: readonly TokenRow[];
  readonly showOwner: boolean;
  readonly onChange: () => void;
}

export function TokenTable({ tokens, showOwner, onChange }: TokenTableProps) {
  const [leaving, setLeaving] = useState<TokenRow>();
  return (
    <>
      <Table caption="API tokens" className="cards-on-phones [&_tbody_tr:last-child>*]:border-b-0">
        <thead>
          <tr>
            <Th>Name</Th>
            {showOwner && <Th>Owner</Th>}
            <Th>Scopes</Th>
            <Th>Allowed addresses</Th>
            <Th>Last used</Th>
            <Th>State</Th>
            <Th>
              <span className="sr-only">Actions</span>
            </Th>
          </tr>
        </thead>
        <tbody>
          {tokens.map((token) => (
            <tr key={token.id} className={cx(token.revoked && 'text-ink-3')}>
              <RowTh className="min-w-32 font-medium [overflow-wrap:anywhere]">{token.name}</RowTh>
              {showOwner && <Td label="Owner">{token.userName}</Td>}
              <Td label="Scopes">
                <Scopes scopes={token.scopes} />
                <Limits {...token} />
              </Td>
              <Td label="Allowed addresses" className="font-mono text-small">
                {token.addressRange || 'anywhere'}
              </Td>
              <Td label="Last used">
                <LastUse {...token} />
              </Td>
              <Td label="State">
                <TokenState revoked={token.revoked} expiresMs={token.expiresMs} />
              </Td>
              <Td className="sm:text-right">
                {!token.revoked && (
                  <Button
                    onClick={() => setLeaving(token)}
                    aria-label={`Revoke token ${token.name}`}
                  >
                    Revoke
                  </Button>
                )}
              </Td>
            </tr>
          ))}
        </tbody>
      </Table>
      {leaving !== undefined && (
        <RevokeDialog
          token={leaving}
          onClose={() => setLeaving(undefined)}
          onRevoked={() => {
            setLeaving(undefined);
            onChange();
          }}
        />
      )}
    </>
  );
}

function Scopes({ scopes }: { scopes: readonly string[] }) {
  return (
    <span className="flex flex-wrap gap-1 max-sm:justify-end">
      {scopes.map((scope) => (
        <Badge key={scope}>{scope}</Badge>
      ))}
    </span>
  );
}

function Limits({ packs, needsApproval }: Pick<TokenRow, 'packs' | 'needsApproval'>) {
  const limits = [
    ...(packs.length > 0 ? [`Limited to packs: ${packs.join(', ')}`] : []),
    ...(needsApproval ? ['Approval required'] : []),
  ];
  return limits.map((text) => (
    <span key={text} className="mt-1 block text-small text-ink-3 [overflow-wrap:anywhere]">
      {text}
    </span>
  ));
}

function LastUse({ lastUsedMs, lastAddress }: Pick<TokenRow, 'lastUsedMs' | 'lastAddress'>) {
  if (lastUsedMs === null) return <span className="text-ink-3">never</span>;
  return (
    <span className="max-sm:text-right">
      <RelativeTime atMs={lastUsedMs} />
      {lastAddress !== '' && (
        <span className="block font-mono text-small text-ink-3">{lastAddress}</span>
      )}
    </span>
  );
}

interface RevokeDialogProps {
  readonly token: TokenRow;
  readonly onRevoked: () => void;
  readonly onClose: () => void;
}

function RevokeDialog({ token, onRevoked, onClose }: RevokeDialogProps) {
  const trpc = useTRPC();
  const revoke = useMutation(trpc.tokens.revoke.mutationOptions({ onSuccess: onRevoked }));
  return (
    <ConfirmDialog
      title={`Revoke ${token.name}`}
      does="Revoke"
      busy={revoke.isPending}
      error={revoke.error?.message}
      onConfirm={() => revoke.mutate({ tokenId: token.id })}
      onClose={onClose}
    >
      <p>
        Requests with this token will be rejected, and its open connections close within a second.
        This cannot be undone; create a new token to restore access.
      </p>
    </ConfirmDialog>
  );
}
