import 'server-only';
import { runtime } from '@/server/api/services';

/** Server time, for history queries. */
export function serverNowMs(): number {
  return runtime().services.clock.wallMs();
}
