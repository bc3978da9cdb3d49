'use client';
import { useQuery, useQueryClient } from '@tanstack/react-query';
import { type ReactElement, useEffect } from 'react';
import { loginPath } from '@/app/_lib/local-path';
import { releasePage } from '@/app/_lib/session-end';
import { useTRPC } from '@/app/_lib/trpc';
import { Button, ButtonLink } from '../ui/button';
import { Dialog, DialogFooter } from '../ui/dialog';

const POLL_MS = 2_000;

/** Keeps a form's input until its user has signed in again. */
export function SessionEndedDialog({ userId }: { readonly userId: string }): ReactElement {
  const queries = useQueryClient();
  const { data: user, isFetchedAfterMount } = useQuery(
    useTRPC().auth.me.queryOptions(undefined, { refetchInterval: POLL_MS, staleTime: 0 }),
  );
  const signedInId = isFetchedAfterMount ? user?.id : undefined;
  useEffect(() => {
    if (signedInId === undefined) return;
    if (signedInId !== userId) return location.reload();
    releasePage();
    void queries.invalidateQueries();
  }, [signedInId, userId, queries]);
  return (
    <Dialog title="Your session has ended" onClose={releasePage}>
      <div className="flex flex-col gap-4 p-4">
        <p>Sign in again in a new tab, then return here. What you entered stays on this page.</p>
        <DialogFooter>
          <Button
            variant="quiet"
            onClick={() => location.assign(loginPath(location.pathname + location.search))}
          >
            Discard and leave
          </Button>
          <ButtonLink variant="primary" href="/login" target="_blank" prefetch={false}>
            Sign in
          </ButtonLink>
        </DialogFooter>
      </div>
    </Dialog>
  );
}
