'use client';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useEffect, useMemo, useState } from 'react';
import { apiClient } from '@/app/_lib/api-client';
import { useStore } from '@/app/_lib/store';
import { useTRPC } from '@/app/_lib/trpc';
import type { EditorDraft } from '@/common/packs/editor-draft';
import type { PackTexts } from '@/common/packs/edits/pack-edit';
import type { PackDraft, PackFileText, RevisionRow } from '@/common/packs/pack-revision';
import { delay } from './delay';
import { type DraftFiles, pendingFiles } from './draft-files';
import { DraftSaver, type DraftState } from './draft-saver';

export interface DeployedRevision {
  readonly revision: number;
  readonly files: readonly PackFileText[];
}

/** A scope's deployed files with the user's changes. */
export interface Workspace extends Omit<DraftState, 'files'> {
  readonly deployed: PackTexts;
  readonly history: readonly RevisionRow[];
  /** The files that differ from the deployed ones. */
  readonly pending: DraftFiles;
  /** Based on the revision that `deployed` shows, so the server refuses it after a later one. */
  readonly draft: PackDraft;
  change(next: (files: DraftFiles) => DraftFiles): void;
}

const REFRESH_MS = 3_000;

export function useWorkspace(firstDraft: EditorDraft, firstDeployed: DeployedRevision): Workspace {
  const { scope } = firstDraft;
  const { packs } = useTRPC();
  const { saver, files, ...status } = useSavedDraft(firstDraft);
  const { data: history = [] } = useQuery(
    packs.history.queryOptions({ scope }, { refetchInterval: REFRESH_MS, staleTime: 0 }),
  );
  const newest = Math.max(history[0]?.number ?? 0, firstDeployed.revision);
  const { data: revision = firstDeployed } = useQuery(
    packs.files.queryOptions(
      { scope, revision: newest },
      { enabled: newest !== firstDeployed.revision, placeholderData: keepPreviousData },
    ),
  );
  const deployed = useMemo(
    () => new Map(revision.files.map(({ path, text }) => [path, text])),
    [revision],
  );
  const pending = useMemo(() => pendingFiles(files, deployed), [files, deployed]);
  const changes = pending.map(({ path, text }) => ({ path, text }));
  return {
    ...status,
    deployed,
    history,
    pending,
    draft: { scope, base: revision.revision, changes },
    change: (next) => saver.change(next),
  };
}

function useSavedDraft(first: EditorDraft): DraftState & { readonly saver: DraftSaver } {
  const [saver] = useState(
    () =>
      new DraftSaver(first, {
        get: () => apiClient().packs.draft.query({ scope: first.scope }),
        save: (draft) => apiClient().packs.saveDraft.mutate(draft),
        wait: delay,
      }),
  );
  const [atServer] = useState(saver.state.get);
  useEffect(() => {
    const refresh = (): void => saver.refresh();
    const warn = (event: Event): void => {
      if (!saver.state.get().isSaved) event.preventDefault();
    };
    // The back button shows a cached page.
    refresh();
    window.addEventListener('focus', refresh);
    window.addEventListener('beforeunload', warn);
    return () => {
      window.removeEventListener('focus', refresh);
      window.removeEventListener('beforeunload', warn);
    };
  }, [saver]);
  return { saver, ...useStore(saver.state, atServer) };
}
