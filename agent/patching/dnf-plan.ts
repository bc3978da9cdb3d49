import {
  ACCEPT_UPDATES,
  checkUpdate,
  checkUpdateOfDnf5,
  WITH_HELD,
} from '@/agent/collectors/service/dnf-updates';
import { AppError } from '@/common/base/errors';
import { failureText } from './update-failure';
import type { PlanRequest, UpdatePlan } from './update-plan';

const KERNEL = /^kernel(?:-(?:rt|uek|64k|debug))?(?:-core)?$/;

/**
 * dnf lists updates that it cannot resolve, and then skips them with exit code 0. Nothing here is
 * `--quiet`, which would hide that dnf 5 waits for its lock.
 */
export async function dnfPlan(
  command: readonly string[],
  { query, attempt, isSelected }: PlanRequest,
  isDnf5: boolean,
): Promise<UpdatePlan> {
  const dnf = (...words: string[]) => {
    const answer = words.includes('--assumeno') ? [] : ['--assumeyes'];
    return query(...ACCEPT_UPDATES, ...command, ...answer, ...words);
  };
  const list = isDnf5 ? checkUpdateOfDnf5 : checkUpdate;
  const updates = [...(await list(dnf)).values()].filter(({ name }) => isSelected(name));
  const names = updates.map(({ name }) => name);
  const held = [...(await list(dnf, ...WITH_HELD)).values()].filter(
    ({ name }) => isSelected(name) && !names.includes(name),
  );
  let output = '';
  if (names.length > 0) {
    const end = await attempt(...command, '--assumeno', '--setopt=best=0', 'upgrade', ...names);
    if (!end.isOk && !/^Transaction Summary/m.test(end.output))
      throw new AppError('CONFLICT', failureText(end.output));
    output = end.output;
  }
  const { versions, replaced } = transactionOf(output);
  const isResolved = ({ name, version }: (typeof updates)[number]) =>
    versions.has(`${name} ${withoutEpoch(version)}`) || replaced.has(name);
  const pending = new Map(updates.filter(isResolved).map(({ name, version }) => [name, version]));
  const unapplied = [
    ...held.map(({ name, version }) => ({
      name,
      reason: `Held. To install version ${version}, remove its exclusion or version lock from dnf.`,
    })),
    ...updates
      .filter((update) => !isResolved(update))
      .map(({ name, version }) => ({ name, reason: unresolvedText(name, version, output) })),
  ];
  return {
    pending,
    unapplied,
    needsNames: !updates.every(isResolved),
    installsKernel: [...pending.keys()].some((one) => KERNEL.test(one)),
  };
}

/** Reads dnf's table, whose rows start with one space and wrap after a long name. */
function transactionOf(output: string): { versions: Set<string>; replaced: Set<string> } {
  const sections = output.match(/^(?:Installing|Upgrading).*:(?:\n .*)+/gm) ?? [];
  const text = sections.join('\n');
  const rows = [...text.matchAll(/^ (\S+)\s+\S+\s+(\S+)/gm)];
  // dnf 4 writes the architecture after a dot. dnf 5 also lists a package's own old version.
  const old = [...text.matchAll(/^ +replacing +(\S+?)(?:\.\w+\s+\S+$|\s)/gm)];
  const own = new Set(rows.map(([, name]) => name));
  return {
    versions: new Set(rows.map(([, name, version = '']) => `${name} ${withoutEpoch(version)}`)),
    replaced: new Set(old.map(([, name = '']) => name).filter((name) => !own.has(name))),
  };
}

function withoutEpoch(version: string): string {
  return version.replace(/^\d+:/, '');
}

function unresolvedText(name: string, version: string, output: string): string {
  const cause = [...output.matchAll(/^ +- (.*)$/gm)]
    .map(([, line = '']) => line)
    .find((line) => line.includes(` ${name}-${version}`));
  const detail = cause === undefined ? '' : `: ${cause.slice(0, 200)}`;
  return `Unresolvable${detail}. Run "dnf upgrade ${name}" for details.`;
}
