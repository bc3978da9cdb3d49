import { z } from 'zod';
import { grouped } from '@/common/base/grouped';
import { machineText } from '@/common/base/machine-text';

/** The reason code of a push that `refuseSshLockout` has stopped. */
export const SSH_LOCKOUT = 'ssh-lockout';

const NODES_SHOWN = 8;

/** A draft would leave a node without an administrator who is known to be able to log in. */
export const sshLockout = z.object({
  /** Up to five of those who can log in now. */
  administrators: z.array(machineText(60)).max(20),
  /** False if another account may still work, such as one that the draft creates. */
  isCertain: z.boolean(),
});

export type SshLockout = z.infer<typeof sshLockout>;

interface Answer {
  readonly nodes: readonly { readonly name: string }[];
  readonly preview: { readonly sshLockout?: SshLockout };
}

/** One warning for each group of nodes with the same finding. */
export function sshLockoutWarnings(answers: readonly Answer[]): string[] {
  const found = answers.flatMap(({ nodes, preview: { sshLockout: lockout } }) =>
    lockout === undefined ? [] : nodes.map(({ name }) => ({ name, text: lockoutText(lockout) })),
  );
  return [...grouped(found, ({ text }) => text)].map(([text, nodes]) => {
    const names = nodes.map(({ name }) => name).sort();
    const more = names.length > NODES_SHOWN ? ` and ${names.length - NODES_SHOWN} more` : '';
    return `SSH lockout on ${names.slice(0, NODES_SHOWN).join(', ')}${more}: ${text}`;
  });
}

function lockoutText({ administrators, isCertain }: SshLockout): string {
  const names = administrators.join(', ');
  return isCertain
    ? `after this change, no administrator can log in. It locks out ${names}.`
    : `this change may lock out ${names}, and no other administrator is confirmed. Deploy a new administrator first, and test the login.`;
}
