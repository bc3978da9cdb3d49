import { Status, type StatusKind } from '@/app/_components/ui/status';
import type { MemberState } from '@/common/fleet/member';

const LOOKS: Readonly<Record<MemberState, { readonly kind: StatusKind; readonly word: string }>> = {
  alive: { kind: 'ok', word: 'Alive' },
  suspect: { kind: 'warning', word: 'Suspect' },
  dead: { kind: 'critical', word: 'Dead' },
  left: { kind: 'revoked', word: 'Left' },
};

/** A member's state according to an agent; null if unknown to it. */
export function MemberStatus({ state }: { state: MemberState | null }) {
  return state === null ? <Status kind="unknown" word="Unknown" /> : <Status {...LOOKS[state]} />;
}
