import { AppError } from '@/common/base/errors';
import { definesRules, modifiesHosts } from '@/common/packs/change-kind';
import type { FleetPreview } from '@/common/packs/pack-preview';
import type { PackDraft, PackFileText, PackNodeRow } from '@/common/packs/pack-revision';
import { SSH_LOCKOUT, sshLockoutWarnings } from '@/common/packs/ssh-lockout';

/** A push waits for these nodes. */
const NODES_MAX = 200;
const CONCERNS_LOGINS =
  /ssh|authorized|pam\.d|\/etc\/security|nologin|\buser"?:\s*[{\n]|type: user/;

/** Whether a draft changes a pack whose rules may concern logins. Other pushes ask no node. */
export function mayAffectLogins({ changes }: PackDraft, present: readonly PackFileText[]): boolean {
  const packOf = ({ path }: { readonly path: string }): string => path.split('/', 1).join();
  const texts = new Map([...present, ...changes].map(({ path, text }) => [path, text ?? '']));
  const packs = new Set(changes.filter(({ path }) => modifiesHosts(path)).map(packOf));
  return [...texts].some(
    ([path, text]) =>
      packs.has(packOf({ path })) && definesRules(path) && CONCERNS_LOGINS.test(text),
  );
}

/**
 * Asks the online nodes whether a draft locks their administrators out.
 * @throws {AppError} CONFLICT if it does and `refuses` is set
 */
export async function findSshLockouts(
  nodes: readonly PackNodeRow[],
  preview: (nodes: readonly PackNodeRow[]) => Promise<Pick<FleetPreview, 'answers'>>,
  refuses: boolean,
): Promise<string[]> {
  const online = nodes.filter(({ isLive }) => isLive);
  const { answers } = await preview(online.slice(0, NODES_MAX));
  const warnings = sshLockoutWarnings(answers);
  if (refuses && warnings.length > 0)
    throw new AppError('CONFLICT', warnings.join(' '), { reasonCode: SSH_LOCKOUT });
  const limit = `Only ${NODES_MAX} nodes were checked for an SSH lockout. A preview checks all.`;
  return online.length > NODES_MAX ? [...warnings, limit] : warnings;
}
