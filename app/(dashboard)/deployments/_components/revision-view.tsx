'use client';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { Button, ButtonLink } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { CodeLine } from '@/app/_components/ui/code-line';
import { PageHeader } from '@/app/_components/ui/page-header';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { useTRPC } from '@/app/_lib/trpc';
import { editorPath } from '@/app/(dashboard)/packs/_components/editor-path';
import { isListed } from '@/app/(dashboard)/packs/_components/is-listed';
import { ScopeChoice } from '@/app/(dashboard)/packs/_components/scope-choice';
import { formatPlural } from '@/common/base/format';
import type { PackFileText, PackNodeRow, RevisionRow } from '@/common/packs/pack-revision';
import type { RolloutView } from '@/common/packs/rollout';
import type { RolloutPolicy } from '@/common/packs/rollout-policy';
import { NodeRevisions } from './node-revisions';
import { PolicyCard } from './policy-card';
import { type RevisionComparison, RevisionDialog } from './revision-dialog';
import { RolloutBoard } from './rollout-board';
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

/** Deployed files, the nodes that run them, and revision history. */
export function RevisionView({ scope, scopes, mayChange, mayFreeze, ...first }: RevisionViewProps) {
  const { packs } = useTRPC();
  const live = { refetchInterval: REFRESH_MS };
  const history = useQuery(
    packs.history.queryOptions({ scope }, { initialData: [...first.history], ...live }),
  );
  const nodes = useQuery(
    packs.nodes.queryOptions({ scope }, { initialData: [...first.nodes], ...live }),
  );
  const present = history.data[0]?.number ?? 0;
  const [shown, setShown] = useState<RevisionComparison>();
  const files = useQuery(
    packs.files.queryOptions({ scope, revision: present }, { enabled: mayChange }),
  );
  useCopyCall({
    title: 'Pack revision history',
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
        trail={[{ href: '/packs', label: 'Packs' }]}
        note={present === 0 ? 'Nothing deployed yet' : `Revision ${present}`}
        actions={
          mayChange && (
            <>
              {present > 0 && (
                <Button
                  onClick={() => setShown({ from: present, to: history.data[1]?.number ?? 0 })}
                >
                  Roll back
                </Button>
              )}
              <ButtonLink variant="primary" href={editorPath(scope, { new: 'check' })}>
                New file
              </ButtonLink>
            </>
          )
        }
      />
      <ScopeChoice scope={scope} scopes={scopes} page="/deployments" />
      <LastRollout scope={scope} first={first.rollouts} mayChange={mayChange} />
      {mayChange && (
        <FileList scope={scope} files={files.data?.files.filter(({ path }) => isListed(path))} />
      )}
      {files.data !== undefined && files.data.sourced > 0 && (
        <SourceNote scope={scope} {...files.data} />
      )}
      <NodeRevisions nodes={nodes.data} />
      <PolicyCard first={first.policy} mayChange={mayFreeze} />
      <RevisionHistory rows={history.data} onShow={mayChange ? setShown : undefined} />
      {shown !== undefined && <RevisionDialog scope={scope} {...shown} onClose={close} />}
    </>
  );
}

interface FileListProps {
  /** Undefined while loading. */
  readonly files: readonly PackFileText[] | undefined;
  readonly scope: string;
}

function FileList({ files, scope }: FileListProps) {
  if (files === undefined) return <Card title="Files">Loading…</Card>;
  return (
    <Card flush title="Files" note={formatPlural(files.length, 'file')}>
      {files.length === 0 ? (
        <div className="flex flex-col gap-3 p-4 text-ink-2">
          <p>
            Deployed files override checks, detectors or parameters with the same path on each node.
            Create a file here, or deploy a directory from the server host:
          </p>
          <CodeLine text={'npx opsbro packs push ./packs --reason "…"'} copyLabel="Copy command" />
        </div>
      ) : (
        <Table caption="Files" className="[&_tbody_tr:last-child>*]:border-b-0">
          <TableHead columns={['File']} action="Actions" />
          <tbody>
            {files.map(({ path }) => (
              <tr key={path} className="hover:bg-hover/60">
                <RowTh className="font-mono [overflow-wrap:anywhere]">{path}</RowTh>
                <Td numeric>
                  <ButtonLink href={editorPath(scope, { file: path })} prefetch={false}>
                    Edit
                  </ButtonLink>
                </Td>
              </tr>
            ))}
          </tbody>
        </Table>
      )}
    </Card>
  );
}

interface RevisionHistoryProps {
  readonly rows: readonly RevisionRow[];
  /** Set if the user may read file contents. */
  readonly onShow: ((comparison: RevisionComparison) => void) | undefined;
}

/** Who changed what, when and why. */
function RevisionHistory({ rows, onShow }: RevisionHistoryProps) {
  if (rows.length === 0) return null;
  return (
    <Card flush title="History" note="retained indefinitely">
      <Table caption="History" className="[&_tbody_tr:last-child>*]:border-b-0">
        <TableHead columns={['Revision', 'Reason']} action="Actions" />
        <tbody>
          {rows.map((row, at) => (
            <tr key={row.number} className="hover:bg-hover/60">
              <RowTh className="tabular-nums">{row.number}</RowTh>
              <Td className="[overflow-wrap:anywhere]">
                {row.reason}
                <span className="block text-small text-ink-3">
                  {row.author}, <RelativeTime atMs={row.createdMs} />:{' '}
                  {row.changed.length === 1
                    ? `${row.changed[0]?.change} ${row.changed[0]?.path}`
                    : formatPlural(row.changed.length, 'changed file')}
                </span>
              </Td>
              <Td numeric>
                {onShow !== undefined && (
                  <div className="flex flex-wrap justify-end gap-2 py-1">
                    {at > 0 && (
                      <Button
                        onClick={() => onShow({ from: rows[0]?.number ?? 0, to: row.number })}
                      >
                        Roll back to {row.number}
                      </Button>
                    )}
                    <Button
                      onClick={() =>
                        onShow({ from: rows[at + 1]?.number ?? row.number - 1, to: row.number })
                      }
                    >
                      Changes
                    </Button>
                  </div>
                )}
              </Td>
            </tr>
          ))}
        </tbody>
      </Table>
    </Card>
  );
}

interface LastRolloutProps {
  readonly scope: string;
  readonly first: readonly RolloutView[];
  readonly mayChange: boolean;
}

/** The current or most recent rollout, updated live. */
function LastRollout({ scope, first, mayChange }: LastRolloutProps) {
  const { rollouts } = useTRPC();
  const live = { initialData: [...first], refetchInterval: REFRESH_MS };
  const { data, refetch } = useQuery(rollouts.list.queryOptions({ scope }, live));
  const [last] = data;
  if (last === undefined) return null;
  return <RolloutBoard rollout={last} mayChange={mayChange} onChange={() => void refetch()} />;
}
