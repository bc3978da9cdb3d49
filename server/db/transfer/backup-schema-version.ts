import { AppError } from '@/common/base/errors';
import type { Migration } from '../migrate';
import { type BackupHeader, madeAtText } from './backup-format';

/**
 * A backup's last migration, which the target must reach before loading.
 * @param known this version's migrations, in order
 * @throws {AppError} CONFLICT if the backup has newer or different migrations
 */
export function levelOf(header: BackupHeader, known: readonly Migration[]): string {
  const checksums = new Map(known.map(({ name, checksum }) => [name, checksum]));
  for (const { name, checksum } of header.migrations) {
    const ours = checksums.get(name);
    if (ours === undefined) throw new AppError('CONFLICT', newer(header, name));
    if (ours !== checksum) throw new AppError('CONFLICT', edited(header, name));
  }
  const last = header.migrations.at(-1)?.name;
  const missing = known.find(
    ({ name }) =>
      last !== undefined && name < last && !header.migrations.some((one) => one.name === name),
  );
  if (last !== undefined && missing === undefined) return last;
  throw new AppError(
    'CONFLICT',
    `The backup of ${madeAtText(header)} lacks the migration ${missing?.name ?? known[0]?.name} and matches no version of OpsBro.`,
  );
}

function newer(header: BackupHeader, name: string): string {
  return `The backup of ${madeAtText(header)} was created by OpsBro ${header.program} with the migration ${name}, which is unknown to this version; restore it with that version or a newer one.`;
}

function edited(header: BackupHeader, name: string): string {
  return `The migration ${name} in the backup of ${madeAtText(header)} differs from this version's; restore it with OpsBro ${header.program}.`;
}
