'use client';
import { useQuery } from '@tanstack/react-query';
import { useRouter } from 'next/navigation';
import { useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { CodeLine } from '@/app/_components/ui/code-line';
import { PageHeader } from '@/app/_components/ui/page-header';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { SelectField } from '@/app/_components/ui/select-field';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { useTRPC } from '@/app/_lib/trpc';
import { formatPlural } from '@/common/base/format';
import type { PackFileText, PackNodeRow, RevisionRow } from '@/common/packs/pack-revision';
import type { RolloutView } from '@/common/packs/rollout';
import type { RolloutPolicy } from '@/common/packs/rollout-policy';
import { FileDialog } from './file-dialog';
import type { KnownNames } from './file-editor';
import { NodeRevisions } from './node-revisions';
import { PolicyCard } from './policy-card';
import { RevisionDialog } from './revision-dialog';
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
  readonly known: KnownNames;
}

/** Poll interval for nodes applying or rejecting a revision. */
const REFRESH_MS = 2_000;

/** Deployed files, the nodes that run them, and revision history. */
export function RevisionView({
  scope,
  scopes,
  mayChange,
  mayFreeze,
  known,
  ...first
}: RevisionViewProps) {
  const { packs } = useTRPC();
  const live = { refetchInterval: REFRESH_MS };
  const history = useQuery(
    packs.history.queryOptions({ scope }, { initialData: [...first.history], ...live }),
  );
  const nodes = useQuery(
    packs.nodes.queryOptions({ scope }, { initialData: [...first.nodes], ...live }),
  );
  const present = history.data[0]?.number ?? 0;
  /** The path of a file; empty for a new one. */
  const [edited, setEdited] = useState<string>();
  const [shown, setShown] = useState<RevisionRow>();
  const former = history.data.find(({ number }) => number < (shown?.number ?? 0));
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
    setEdited(undefined);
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
            <Button
              variant="primary"
              disabled={files.data === undefined}
              onClick={() => setEdited('')}
            >
              New file
            </Button>
          )
        }
      />
      <ScopeChoice scope={scope} scopes={scopes} />
      <LastRollout scope={scope} first={first.rollouts} mayChange={mayChange} />
      {mayChange && <FileList files={files.data?.files} onEdit={setEdited} />}
      {files.data !== undefined && files.data.sourced > 0 && (
        <SourceNote scope={scope} {...files.data} />
      )}
      <NodeRevisions nodes={nodes.data} present={present} />
      <PolicyCard first={first.policy} mayChange={mayFreeze} />
      <RevisionHistory rows={history.data} onShow={mayChange ? setShown : undefined} />
      {edited !== undefined && files.data !== undefined && (
        <FileDialog
          scope={scope}
          base={files.data.revision}
          file={files.data.files.find(({ path }) => path === edited)}
          known={known}
          onClose={close}
        />
      )}
      {shown !== undefined && (
        <RevisionDialog
          revision={shown}
          present={present}
          former={former?.number ?? 0}
          onClose={close}
        />
      )}
    </>
  );
}

/** Scope selector, stored in the URL. */
function ScopeChoice({ scope, scopes }: Pick<RevisionViewProps, 'scope' | 'scopes'>) {
  const router = useRouter();
  return (
    <SelectField
      isInline
      label="Scope"
      value={scope}
      onChange={(chosen) => router.push(`/packs/revisions?scope=${encodeURIComponent(chosen)}`)}
      options={scopes.map((value) => ({ value, label: nameOf(value) }))}
    />
  );
}

function nameOf(scope: string): string {
  return scope === 'global' ? 'all nodes' : `zone ${scope.slice('zone:'.length)}`;
}

interface FileListProps {
  /** Undefined while loading. */
  readonly files: readonly PackFileText[] | undefined;
  readonly onEdit: (path: string) => void;
}

function FileList({ files, onEdit }: FileListProps) {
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
                  <Button onClick={() => onEdit(path)}>Edit</Button>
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
  readonly onShow: ((row: RevisionRow) => void) | undefined;
}

/** Who changed what, when and why. */
function RevisionHistory({ rows, onShow }: RevisionHistoryProps) {
  if (rows.length === 0) return null;
  return (
    <Card flush title="History" note="retained indefinitely">
      <Table caption="History" className="[&_tbody_tr:last-child>*]:border-b-0">
        <TableHead columns={['Revision', 'Reason']} action="Actions" />
        <tbody>
          {rows.map((row) => (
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
                {onShow !== undefined && <Button onClick={() => onShow(row)}>Compare</Button>}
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
