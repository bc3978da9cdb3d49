import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, parse, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { projectDirectoryOf } from '@/common/node/project-directory';
import type { PackTexts } from '@/common/packs/edits/pack-edit';

/** Overridable files: definitions and text, but no code. */
const DEFINITION = /\.(?:ya?ml|tpl|md)$/;

let shipped: PackTexts | undefined;
let collectors: ReadonlyMap<string, string> | undefined;

/** The packs shipped with this server, which do not change at runtime. */
export function shippedPacks(): PackTexts {
  shipped ??= readPacks(packsDirectory());
  return shipped;
}

export function shippedNames(): string[] {
  return [...new Set([...shippedPacks().keys()].map((path) => path.split('/', 1)[0] ?? ''))];
}

/** The IDs of the built-in checks, such as `linux.cpu`. */
export function shippedChecks(): string[] {
  return [...shippedPacks().keys()].flatMap(
    (path) => /^([^/]+)\/checks\/(.+)\.ya?ml$/.exec(path)?.slice(1).join('.') ?? [],
  );
}

/** The pack of each built-in collector. */
export function shippedCollectors(): ReadonlyMap<string, string> {
  collectors ??= new Map(
    shippedNames().flatMap((pack) => {
      const directory = join(packsDirectory(), pack, 'collectors');
      const files = existsSync(directory) ? readdirSync(directory) : [];
      return files.map((file) => [parse(file).name, pack] as const);
    }),
  );
  return collectors;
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
