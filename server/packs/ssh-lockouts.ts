import { posix } from 'node:path';
import { AppError } from '@/common/base/errors';
import { definesRules, modifiesHosts } from '@/common/packs/change-kind';
import type { FleetPreview } from '@/common/packs/pack-preview';
import type { PackDraft, PackFileText, PackNodeRow } from '@/common/packs/pack-revision';
import { SSH_LOCKOUT, sshLockoutWarnings } from '@/common/packs/ssh-lockout';
import { namesText } from '@/common/patching/patch-gaps';

/** A push waits for these nodes. */
const NODES_MAX = 200;
const CONCERNS_LOGINS =
  /ssh|authorized|pam\.d|\/etc\/security|nologin|\buser"?:\s*[{\n]|type: user/;

/** Whether a draft changes rules that may concern logins, or their inputs. Other pushes ask no node. */
export function mayAffectLogins({ changes }: PackDraft, present: readonly PackFileText[]): boolean {
  const texts = new Map([...present, ...changes].map(({ path, text }) => [path, text ?? '']));
  return [...texts].some(
    ([path, text]) =>
      definesRules(path) &&
      !path.endsWith('.tpl') &&
      CONCERNS_LOGINS.test(text) &&
      changes.some((changed) => isInput(changed.path, path, text)),
  );
}

/** Whether a changed file can alter what a rule file or generator does. */
function isInput(changed: string, path: string, text: string): boolean {
  const [pack = '', folder] = changed.split('/');
  if (changed === path) return true;
  if (!path.startsWith(`${pack}/`) || !modifiesHosts(changed)) return false;
  if (folder === 'generators')
    return changed.endsWith('.tpl') && text.includes(posix.basename(changed));
  return folder !== 'compliance';
}

/**
 * Asks the online nodes whether a draft locks their administrators out.
 * @throws {AppError} CONFLICT if `refuses` is set and it does, or no node has responded
 */
export async function findSshLockouts(
  nodes: readonly PackNodeRow[],
  preview: (nodes: readonly PackNodeRow[]) => Promise<Pick<FleetPreview, 'answers' | 'silent'>>,
  refuses: boolean,
): Promise<string[]> {
  const online = nodes.filter(({ isLive }) => isLive);
  const { answers, silent } = await preview(online.slice(0, NODES_MAX));
  const found = sshLockoutWarnings(answers);
  const names = namesText(silent.map(({ name }) => name).sort());
  const warnings =
    silent.length === 0
      ? found
      : [...found, `Not checked for an SSH lockout: ${names}. ${silent[0]?.reason}`];
  if (refuses && (found.length > 0 || (silent.length > 0 && answers.length === 0)))
    throw new AppError('CONFLICT', warnings.join(' '), { reasonCode: SSH_LOCKOUT });
  const limit = `Only ${NODES_MAX} nodes were checked for an SSH lockout. A preview checks all.`;
  return online.length > NODES_MAX ? [...warnings, limit] : warnings;
}
