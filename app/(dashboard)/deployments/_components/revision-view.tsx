'use client';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { Button, ButtonLink } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { CodeLine } from '@/app/_components/ui/code-line';
import { PageHeader } from '@/app/_components/ui/page-header';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { Status } from '@/app/_components/ui/status';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { useTRPC } from '@/app/_lib/trpc';
import { editorPath } from '@/app/(dashboard)/packs/_components/editor-path';
import { ScopeChoice } from '@/app/(dashboard)/packs/_components/scope-choice';
import { formatPlural } from '@/common/base/format';
import { clipped } from '@/common/base/text';
import type { PackNodeRow, RevisionRow } from '@/common/packs/pack-revision';
import { isOpen, type RolloutView } from '@/common/packs/rollout';
import type { RolloutPolicy } from '@/common/packs/rollout-policy';
import { NodeRevisions } from './node-revisions';
import { PolicyCard } from './policy-card';
import { type RevisionComparison, RevisionDialog } from './revision-dialog';
import { ROLLOUT_LOOKS, RolloutBoard } from './rollout-board';
import { SourceNote } from './source-note';

interface RevisionViewProps {
  readonly scope: string;
  readonly scopes: readonly string[];
  readonly history: readonly RevisionRow[];
  readonly nodes: readonly PackNodeRow[];
  readonly rollouts: readonly RolloutView[];
  readonly policy: RolloutPolicy;
  readonly mayChange: boolean;
  readonly mayFreeze: boolean;
}

/** Poll interval for nodes applying or rejecting a revision. */
const REFRESH_MS = 2_000;
const LISTED_MAX = 5;
const REASON_LENGTH = 120;

/** The current deployment, and the list of deployments. */
export function RevisionView({ scope, scopes, mayChange, mayFreeze, ...first }: RevisionViewProps) {
  const { packs, rollouts } = useTRPC();
  const live = { refetchInterval: REFRESH_MS };
  const history = useQuery(
    packs.history.queryOptions({ scope }, { initialData: [...first.history], ...live }),
  );
  const nodes = useQuery(
    packs.nodes.queryOptions({ scope }, { initialData: [...first.nodes], ...live }),
  );
  const waves = useQuery(
    rollouts.list.queryOptions({ scope }, { initialData: [...first.rollouts], ...live }),
  );
  const [current, former] = history.data;
  const [last] = waves.data;
  const [shown, setShown] = useState<RevisionComparison>();
  const files = useQuery(
    packs.files.queryOptions({ scope, revision: current?.number ?? 0 }, { enabled: mayChange }),
  );
  useCopyCall({
    title: 'These deployments',
    path: 'packs.history',
    type: 'query',
    input: { scope },
  });
  function close() {
    setShown(undefined);
    void history.refetch();
  }
  return (
    <>
      <PageHeader
        title="Deployments"
        actions={
          <>
            <ScopeChoice scope={scope} scopes={scopes} page="/deployments" />
            {mayChange && (
              <ButtonLink variant="primary" href={editorPath(scope)}>
                Edit packs
              </ButtonLink>
            )}
          </>
        }
      />
      {current === undefined ? (
        <Card title="Nothing deployed yet">
          <p className="pb-3 text-ink-2">
            The nodes run the built-in packs. Edit a pack here, or deploy a directory:
          </p>
          <CodeLine text={'npx opsbro packs push ./packs --reason "…"'} copyLabel="Copy command" />
        </Card>
      ) : (
        <Card
          flush
          title="Current deployment"
          note={`Revision ${current.number}`}
          actions={
            mayChange &&
            !(last && isOpen(last.state)) && (
              <Button onClick={() => setShown({ from: current.number, to: former?.number ?? 0 })}>
                Roll back
              </Button>
            )
          }
        >
          <div className="border-b border-line p-4">
            <RevisionSummary row={current} />
          </div>
          <NodeRevisions nodes={nodes.data} />
        </Card>
      )}
      {last !== undefined && isRelevant(last, history.data) && (
        <RolloutBoard rollout={last} mayChange={mayChange} onChange={() => void waves.refetch()} />
      )}
      <DeploymentList
        rows={history.data}
        rollouts={waves.data}
        onShow={mayChange ? setShown : undefined}
      />
      {files.data !== undefined && files.data.sourced > 0 && (
        <SourceNote scope={scope} {...files.data} />
      )}
      <PolicyCard first={first.policy} mayChange={mayFreeze} />
      {shown !== undefined && <RevisionDialog scope={scope} {...shown} onClose={close} />}
    </>
  );
}

/** Whether a rollout led to the current deployment, or has left something to do. */
function isRelevant(rollout: RolloutView, [current, former]: readonly RevisionRow[]): boolean {
  const { revision, state, unconfirmedRollbacks, undoings } = rollout;
  if (isOpen(state) || unconfirmedRollbacks > 0 || undoings.some(({ isLeft }) => isLeft))
    return true;
  // A rollback is itself a revision, which follows the rollout.
  return revision >= ((state === 'undone' ? former : current)?.number ?? 0);
}

function RevisionSummary({ row }: { readonly row: RevisionRow }) {
  const { reason, author, createdMs, changed } = row;
  return (
    <p className="min-w-0 flex-1 basis-48 [overflow-wrap:anywhere]">
      <span title={reason}>{clipped(reason, REASON_LENGTH)}</span>
      <span className="block text-small text-ink-3">
        {author}, <RelativeTime atMs={createdMs} />, {formatPlural(changed.length, 'file')}
      </span>
    </p>
  );
}

interface DeploymentListProps {
  readonly rows: readonly RevisionRow[];
  readonly rollouts: readonly RolloutView[];
  /** Set if the user may read file contents. */
  readonly onShow: ((comparison: RevisionComparison) => void) | undefined;
}

function DeploymentList({ rows, rollouts, onShow }: DeploymentListProps) {
  const [isWhole, setWhole] = useState(false);
  const [current] = rows;
  if (current === undefined) return null;
  return (
    <Card
      flush
      title="All deployments"
      actions={
        <ButtonLink href="/history?kind=push" prefetch={false} variant="quiet">
          History
        </ButtonLink>
      }
    >
      <ol className="divide-y divide-line">
        {rows.slice(0, isWhole ? undefined : LISTED_MAX).map((row, at) => {
          const { number } = row;
          const rollout = rollouts.find(({ firstRevision }) => firstRevision === number);
          return (
            <li key={number} className="flex flex-wrap items-center gap-x-3 gap-y-1 px-4 py-2">
              <span className="min-w-6 font-medium tabular-nums">{number}</span>
              <RevisionSummary row={row} />
              {rollout !== undefined && <Status {...ROLLOUT_LOOKS[rollout.state]} />}
              {onShow !== undefined && at > 0 && (
                <Button onClick={() => onShow({ from: current.number, to: number })}>
                  Roll back to {number}
                </Button>
              )}
              {onShow !== undefined && (
                <Button
                  onClick={() => onShow({ from: rows[at + 1]?.number ?? number - 1, to: number })}
                >
                  Changes
                </Button>
              )}
            </li>
          );
        })}
      </ol>
      {!isWhole && rows.length > LISTED_MAX && (
        <div className="border-t border-line p-2">
          <Button variant="quiet" onClick={() => setWhole(true)}>
            Show older
          </Button>
        </div>
      )}
    </Card>
  );
}
