'use client';
import { ChevronRight } from 'lucide-react';
import { type ReactElement, useState } from 'react';
import { Input } from '@/app/_components/ui/input';
import { StatusIcon } from '@/app/_components/ui/status';
import { cx } from '@/app/_lib/cx';
import { grouped } from '@/common/base/grouped';
import { MONITOR_PACK, monitorNameOf } from '@/common/monitoring/monitor-path';
import { isConflict } from './draft-files';
import type { DraftProblem } from './draft-problems';
import { packOf, useInherited } from './use-inherited';
import type { Workspace } from './use-workspace';

interface TreeProps {
  readonly workspace: Workspace;
  readonly problems: readonly DraftProblem[];
  readonly current: string | undefined;
  readonly onOpen: (path: string) => void;
}

/** The scope's own packs, followed by those that it can override. */
export function FileTree({
  inheritedPacks,
  ...tree
}: TreeProps & { readonly inheritedPacks: readonly string[] }): ReactElement {
  const { deployed, pending } = tree.workspace;
  const [filter, setFilter] = useState('');
  // Monitors have their own page.
  const listed = [...deployed.keys()].filter(
    (path) => monitorNameOf(path) === undefined && path !== `${MONITOR_PACK}/pack.yaml`,
  );
  const own = grouped([...listed, ...pending.map(({ path }) => path)], packOf);
  const matches = (name: string): boolean => name.includes(filter.trim().toLowerCase());
  const sections = [
    { title: 'Your packs', packs: [...own.keys()].sort() },
    { title: 'Packs to override', packs: inheritedPacks.filter((name) => !own.has(name)) },
  ];
  return (
    <nav
      aria-label="Pack files"
      className="flex max-h-56 min-w-0 flex-col rounded-lg border border-line bg-surface lg:sticky lg:top-18 lg:max-h-[calc(100dvh-11rem)]"
    >
      <div className="border-b border-line p-2">
        <Input
          type="search"
          aria-label="Filter packs"
          placeholder="Filter packs"
          value={filter}
          onChange={({ target }) => setFilter(target.value)}
        />
      </div>
      <div className="overflow-y-auto p-2">
        {sections
          .filter(({ packs }) => packs.some(matches))
          .map(({ title, packs }) => (
            <section key={title} className="not-first:mt-3">
              <h2 className="px-1 pb-1 text-small text-ink-3">{title}</h2>
              {packs.filter(matches).map((pack) => (
                <PackFolder key={pack} pack={pack} own={own.get(pack) ?? []} {...tree} />
              ))}
            </section>
          ))}
      </div>
    </nav>
  );
}

const ROW = 'flex min-h-7 w-full items-center gap-1.5 rounded-sm px-1 text-left max-md:min-h-10';

interface PackFolderProps extends TreeProps {
  readonly pack: string;
  /** Its deployed and drafted files. */
  readonly own: readonly string[];
}

function PackFolder({ pack, own, ...tree }: PackFolderProps): ReactElement {
  const [isToggledOpen, setOpen] = useState<boolean>();
  const isOpen = isToggledOpen ?? pack === packOf(tree.current ?? '');
  const { data: inherited = [] } = useInherited(tree.workspace.draft.scope, pack, isOpen);
  const paths = [...new Set([...own, ...inherited.map(({ path }) => path)])].sort();
  const folders = [...grouped(paths, (path) => path.split('/').slice(1, -1).join('/'))];
  return (
    <>
      <button
        type="button"
        aria-expanded={isOpen}
        className={cx(ROW, 'font-medium hover:bg-hover')}
        onClick={() => setOpen(!isOpen)}
      >
        <ChevronRight
          aria-hidden
          className={cx('size-4 shrink-0 text-ink-3', isOpen && 'rotate-90')}
        />
        <span className="truncate">{pack}</span>
      </button>
      {isOpen &&
        folders
          .sort(([one], [other]) => one.localeCompare(other))
          .map(([folder, files]) => (
            <div key={folder} className="pl-5">
              {folder !== '' && <p className="truncate px-1 pt-1 text-ink-3">{folder}/</p>}
              <ul className={cx(folder !== '' && 'pl-3')}>
                {files.map((path) => (
                  <FileRow key={path} path={path} {...tree} />
                ))}
              </ul>
            </div>
          ))}
    </>
  );
}

function FileRow({ path, ...tree }: TreeProps & { readonly path: string }): ReactElement {
  const hasError = tree.problems.some((one) => one.path === path && one.severity === 'error');
  return (
    <li>
      <button
        type="button"
        title={path}
        aria-current={path === tree.current}
        className={cx(ROW, path === tree.current ? 'bg-accent-tint' : 'hover:bg-hover')}
        onClick={() => tree.onOpen(path)}
      >
        <span className="truncate font-mono text-small">{path.split('/').at(-1)}</span>
        {hasError && <StatusIcon kind="critical" label="has errors" />}
        <span className="ml-auto text-small text-ink-2">{stateOf(path, tree.workspace)}</span>
      </button>
    </li>
  );
}

function stateOf(path: string, { pending, deployed }: Workspace): string {
  const file = pending.find((each) => each.path === path);
  if (file === undefined) return deployed.has(path) ? 'deployed' : '';
  if (isConflict(file, deployed)) return 'conflict';
  if (file.text === null) return 'deleted';
  return deployed.has(path) ? 'edited' : 'new';
}
