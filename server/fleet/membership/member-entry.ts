import type { MemberChange, SuspicionReport } from '@/common/fleet/member';
import { type NameOf, suspicionText } from '@/common/fleet/suspicion-text';
import type { TimelineKind } from '@/common/fleet/timeline';

interface Happened {
  readonly name: string;
  readonly zone: string;
  readonly change: MemberChange['change'];
  readonly detail: string;
  readonly accusations: readonly SuspicionReport[];
}

interface MemberEntry {
  readonly kind: TimelineKind;
  /** @param isNode whether the entry appears under the member's own name */
  text(nameOf: NameOf, isNode: boolean): string;
}

/**
 * The timeline entry for a membership change. Refuted suspicions appear only in the member's
 * history.
 */
export function memberEntry(happened: Happened): MemberEntry | undefined {
  const form = FORMS[happened.change];
  if (form === undefined) return undefined;
  return {
    kind: form.kind,
    text(nameOf, isNode) {
      const words = form.words(happened, nameOf);
      return isNode ? words : `${happened.name} ${words}`;
    },
  };
}

interface Form {
  readonly kind: TimelineKind;
  readonly words: (happened: Happened, nameOf: NameOf) => string;
}

const FORMS: Readonly<Partial<Record<MemberChange['change'], Form>>> = {
  joined: { kind: 'member-joined', words: ({ zone }) => `joined the cluster, zone ${zone}` },
  died: { kind: 'member-died', words: ({ accusations }, nameOf) => death(accusations, nameOf) },
  returned: { kind: 'member-returned', words: () => 'rejoined the cluster' },
  left: { kind: 'member-left', words: () => 'left the cluster' },
  twice: {
    kind: 'member-twice',
    words: ({ detail }) => `has a duplicate identity in the cluster${extra(detail)}`,
  },
  'zone-changed': {
    kind: 'member-changed',
    words: ({ detail }) => `changed its zone${extra(detail)}`,
  },
  'relay-changed': { kind: 'member-changed', words: ({ detail }) => relay(detail) },
};

function extra(detail: string): string {
  return detail === '' ? '' : `: ${detail}`;
}

function relay(detail: string): string {
  return detail === '' ? 'changed its relay status' : detail;
}

/** The timeline text for a failed member, with the peers that suspected it. */
function death(suspicions: readonly SuspicionReport[], nameOf: NameOf): string {
  const words = suspicionText(suspicions, nameOf);
  return `died: ${words === '' ? 'unreachable from its peers' : words}`;
}
