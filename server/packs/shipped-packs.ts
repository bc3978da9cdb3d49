import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { projectDirectoryOf } from '@/common/node/project-directory';
import type { PackTexts } from '@/common/packs/edits/pack-edit';

/** Overridable files: definitions and text, but no code. */
const DEFINITION = /\.(?:ya?ml|tpl|md)$/;

let shipped: PackTexts | undefined;

/** The packs shipped with this server, which do not change at runtime. */
export function shippedPacks(): PackTexts {
  shipped ??= readPacks(packsDirectory());
  return shipped;
}

export function shippedNames(): string[] {
  return [...new Set([...shippedPacks().keys()].map((path) => path.split('/', 1)[0] ?? ''))];
}

function packsDirectory(): string {
  const project = projectDirectoryOf(dirname(fileURLToPath(import.meta.url)));
  const sources = join(project, 'packs');
  return existsSync(sources) ? sources : join(project, 'dist/agent/packs');
}

function readPacks(directory: string): PackTexts {
  const files = readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && DEFINITION.test(entry.name))
    .map((entry) => join(entry.parentPath, entry.name));
  return new Map(
    files.map((path) => [
      relative(directory, path).split(sep).join('/'),
      readFileSync(path, 'utf8'),
    ]),
  );
}
