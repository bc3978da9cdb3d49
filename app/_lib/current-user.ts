import 'server-only';
import { headers } from 'next/headers';
import { redirect } from 'next/navigation';
import { cache } from 'react';
import type { User } from '@/common/admin/user';
import { runtime } from '@/server/api/services';
import type { Actor } from '@/server/platform/actor';
import { CLIENT_ADDRESS_HEADER } from '@/server/platform/client-address';
import { loginPath } from './local-path';

/** The current actor and session, cached per request. */
export const currentActor = cache(async (): Promise<Actor | undefined> => {
  const given = await headers();
  return runtime().services.auth.actorOf(given, given.get(CLIENT_ADDRESS_HEADER) ?? '');
});

export async function currentUser(): Promise<User | undefined> {
  return (await currentActor())?.user;
}

/**
 * Returns the signed-in user, or redirects to sign-in with `path` as the return path. Every page
 * must call it because layouts do not re-render on navigation.
 */
export async function requireUser(path: string): Promise<User> {
  const user = await currentUser();
  if (user !== undefined) return user;
  redirect((await needsSetUp()) ? '/setup' : loginPath(path));
}

/** Whether the first account has yet to be created. */
export async function needsSetUp(): Promise<boolean> {
  const { needed } = await runtime().services.setUp.state();
  return needed;
}
