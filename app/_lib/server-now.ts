import 'server-only';
import { runtime } from '@/server/api/services';

/** The server's time, for what a page asks of the past. */
export function serverNowMs(): number {
  return runtime().services.clock.wallMs();
}
