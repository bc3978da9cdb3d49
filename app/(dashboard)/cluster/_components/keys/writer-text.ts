import type { AuthoredKvRecord } from '@/common/fleet/kv';

/** `by Ada` for a user's write through the server, otherwise `on web-3`. */
export function writerText({ author, writerName }: AuthoredKvRecord): string {
  return author === undefined ? `on ${writerName}` : `by ${author}`;
}
