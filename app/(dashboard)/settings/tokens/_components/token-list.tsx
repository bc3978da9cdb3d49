'use client';
import { useQuery } from '@tanstack/react-query';
import { KeyRound, Plus } from 'lucide-react';
import dynamic from 'next/dynamic';
import { useQueryState } from 'nuqs';
import { useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { Segmented } from '@/app/_components/ui/segmented';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { useTRPC } from '@/app/_lib/trpc';
import type { TokenRow, TokenScope } from '@/common/admin/api-token';
import { formatPlural } from '@/common/base/format';
import { tokenParams } from './token-params';
import { TokenTable } from './token-table';

const CreateDialog = dynamic(
  () => import('./create-dialog').then((module) => module.CreateDialog),
  { ssr: false },
);

interface TokenListProps {
  readonly first: readonly TokenRow[];
  readonly scopes: readonly TokenScope[];
  readonly pin: string | null;
  readonly isAdmin: boolean;
}

/** API tokens with scopes, expiry and last use. */
export function TokenList({ first, scopes, pin, isAdmin }: TokenListProps) {
  const trpc = useTRPC();
  const [of, setOf] = useQueryState('of', tokenParams.of);
  const all = isAdmin && of === 'everybody';
  const [firstAll] = useState(all);
  const { data, refetch } = useQuery(
    trpc.tokens.list.queryOptions({ all }, all === firstAll ? { initialData: first } : {}),
  );
  const [creating, setCreating] = useState(false);
  useCopyCall({
    title: 'Listed tokens',
    path: 'tokens.list',
    type: 'query',
    input: { all },
  });
  const tokens = data ?? [];
  return (
    <>
      <div className="flex flex-wrap items-center gap-3">
        <p className="min-w-0 flex-1 basis-72 text-ink-2">
          Tokens authenticate scripts and integrations. A token acts as its owner, limited by its
          scopes and the owner’s current permissions.
        </p>
        {isAdmin && (
          <Segmented
            label="Token owner"
            value={of}
            onChange={(value) => void setOf(value)}
            options={[
              { value: 'me', label: 'Mine' },
              { value: 'everybody', label: 'All users' },
            ]}
          />
        )}
        <Button variant="primary" icon={Plus} onClick={() => setCreating(true)}>
          New token
        </Button>
      </div>
      <Card
        flush
        title="API tokens"
        note={tokens.length > 0 && formatPlural(tokens.length, 'token')}
      >
        {tokens.length === 0 ? (
          <EmptyState
            icon={KeyRound}
            title="No tokens yet"
            action={<Button onClick={() => setCreating(true)}>Create a token</Button>}
          >
            A token lets scripts use the same API as this dashboard, over HTTP or with the typed
            client. An example is shown after you create one.
          </EmptyState>
        ) : (
          <TokenTable tokens={tokens} showOwner={all} onChange={() => void refetch()} />
        )}
      </Card>
      {creating && (
        <CreateDialog
          scopes={scopes}
          pin={pin}
          onCreated={() => void refetch()}
          onClose={() => setCreating(false)}
        />
      )}
    </>
  );
}
