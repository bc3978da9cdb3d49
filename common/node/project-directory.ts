import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';

/**
 * Finds the ancestor directory with `package.json` and `prisma/`, from source or built code.
 * @param from the calling module's directory
 * @throws {Error} if there is none
 */
export function projectDirectoryOf(from: string): string {
  for (let directory = from; ; directory = dirname(directory)) {
    if (existsSync(join(directory, 'prisma/schema.prisma'))) return directory;
    if (directory === dirname(directory)) throw new Error(`No project directory above ${from}`);
  }
}
