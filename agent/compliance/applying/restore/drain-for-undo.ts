import type { RolledBackRevision } from '@/agent/uplink/pushed-packs/rolled-back-revision';
import { MINUTE_MS } from '@/common/base/duration';
import type { PassDeps } from '../../planning/pass-deps';
import { interruptionsBy } from '../../safeguards/interruption';
import type { Enforcer } from '../enforcer';

/** A rollback must not wait for long, whatever the other members do. */
const DRAIN_MS_MAX = 3 * MINUTE_MS;

/** Drains the host if the revision may have restarted a service, because its rollback does so again. */
export async function drainForUndo(
  { sinceMs, packs }: RolledBackRevision,
  deps: Pick<PassDeps, 'drain' | 'pause'> & { readonly enforcer: Pick<Enforcer, 'changesSince'> },
): Promise<void> {
  const { drain, pause, enforcer } = deps;
  if (drain === undefined || pause.reason() !== undefined) return;
  const interruptions = enforcer
    .changesSince(sinceMs)
    // A rollback repeats the commands after a change, but reverts no package or command rule.
    .filter(({ change }) => change.is === 'command' && (change.isFollowUp || !change.mayInterrupt))
    .flatMap(({ change, rule: author }) => {
      const [rules = '', rule = ''] = author.split(': ');
      return interruptionsBy(change, { pack: rules.split('.', 1).join(), rules, rule });
    })
    .filter(({ pack, isStop }) => packs.includes(pack) && !isStop);
  if (await drain.request(interruptions)) return;
  await drain.ready(DRAIN_MS_MAX);
  await drain.request(interruptions);
}
