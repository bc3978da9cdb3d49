import { GRANTS } from '@/common/admin/user';
import type { Actor } from '@/server/platform/actor';

const NAME_LENGTH_MAX = 64;

/**
 * A user of the server's console, who can access the database anyway.
 * @param name self-declared and unverified
 */
export function consoleActor(name: string): Actor {
  return {
    user: {
      id: 'console',
      name: name.slice(0, NAME_LENGTH_MAX),
      email: '',
      role: 'admin',
      grants: [...GRANTS],
    },
    source: { kind: 'console' },
    address: '',
  };
}
