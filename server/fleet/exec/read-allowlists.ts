import type { ExecTarget } from '@/common/fleet/exec';
import type { TargetAllowlist } from '@/common/fleet/exec-view';
import { reportedModules } from '@/common/fleet/exec-view';
import type { RequestNode } from '@/server/platform/requests/request-service';

const NODES_MAX = 50;

/** Asks the first targets what they allow. The allowlist of one that does not respond is unknown. */
export function readAllowlists(
  ask: RequestNode,
  targets: readonly ExecTarget[],
): Promise<TargetAllowlist[]> {
  return Promise.all(
    targets.slice(0, NODES_MAX).map(async (target) => {
      const response = await ask(target.id, { ask: 'modules' }).catch(() => null);
      const { data } = reportedModules.safeParse(response);
      const isOff = data?.modules.some(({ name, state }) => name === 'exec' && state !== 'running');
      return { ...target, allow: isOff ? [] : (data?.allowedCommands ?? null) };
    }),
  );
}
