import { join } from 'node:path';

/** Separate from the file's format, so that an agent without DNS does not load that. */
export function catalogPath(dataDirectory: string): string {
  return join(dataDirectory, 'dns-catalog.json');
}
