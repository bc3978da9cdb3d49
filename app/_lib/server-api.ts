import 'server-only';
import { cache } from 'react';
import { runtime } from '@/server/api/services';
import { currentActor } from './current-user';

/** Calls procedures in-process as the requesting user. */
export const serverApi = cache(async () => {
  const { router, services } = runtime();
  const actor = await currentActor();
  return router.createCaller({ actor, address: actor?.address ?? '', services });
});
