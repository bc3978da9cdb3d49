import { join } from 'node:path';
import { createConsoleClient } from '@/server/api/console/console-client';
import type { Launched } from './launched';

/** The API as local commands reach it, for preparing and polling without a page. */
export function consoleApi({ data }: Pick<Launched, 'data'>) {
  return createConsoleClient(join(data, 'server'), 'ci').api;
}
