import type { ReactElement } from 'react';
import { Button } from '@/app/_components/ui/button';
import {
  differenceOf,
  FileDifference,
} from '@/app/(dashboard)/deployments/_components/file-difference';
import type { DraftFile } from '@/common/packs/editor-draft';
import { isConflict, rebased } from './draft-files';
import type { Workspace } from './use-workspace';

interface ConflictNoticeProps {
  readonly file: DraftFile;
  readonly workspace: Workspace;
}

/** Shows what someone deployed to a file since the draft began to edit it. */
export function ConflictNotice({ file, workspace }: ConflictNoticeProps): ReactElement | null {
  const { deployed, history, change } = workspace;
  if (!isConflict(file, deployed)) return null;
  const present = deployed.get(file.path) ?? null;
  const cause = history.find(({ changed }) => changed.some(({ path }) => path === file.path));
  const resolve = (how: 'merge' | 'replace') => (): void =>
    change((files) => rebased(files, file, deployed, how));
  return (
    <div role="alert" className="flex flex-col gap-3 border-b border-line bg-warning-tint p-4">
      <p className="[overflow-wrap:anywhere]">
        <strong className="font-medium">Conflict.</strong> This file was deployed after you began to
        edit it
        {cause && `, by ${cause.author} in revision ${cause.number} (“${cause.reason}”)`}:
      </p>
      <FileDifference file={differenceOf(file.path, file.before, present)} />
      <div className="flex flex-wrap gap-2">
        {file.text !== null && present !== null && (
          <Button onClick={resolve('merge')}>Merge both changes</Button>
        )}
        <Button onClick={resolve('replace')}>Keep only my version</Button>
      </div>
    </div>
  );
}
