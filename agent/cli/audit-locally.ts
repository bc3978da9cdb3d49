import { cpSync, existsSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { z } from 'zod';
import { loadConfig } from '@/agent/config/load-config';
import { loadFunctions } from '@/agent/packs/function-loader';
import { LastGoodCache } from '@/agent/packs/last-good-cache';
import { loadPackTree } from '@/agent/packs/pack-loader';
import type { PackLocation } from '@/agent/packs/pack-locations';
import type { PackTree } from '@/agent/packs/pack-tree';
import { readYaml } from '@/agent/packs/yaml-text';
import { packValidators } from '@/agent/runtime/pack-validators';
import { AppError } from '@/common/base/errors';
import type { ComplianceExport } from '@/common/compliance/export/export-compliance';
import { createLanguage } from '@/common/expression/function-table';
import { decodeTextFile } from '@/common/node/decode-text-file';
import { systemClock } from '@/common/node/system-clock';
import { agentFlags } from './agent-flags';
import { auditPacks } from './audit-packs';
import type { CommandTools, CommonOptions } from './define-command';

export interface AuditLocally extends ComplianceExport {
  /** Pack errors, each with its location. */
  readonly faults: readonly string[];
  readonly warnings: readonly string[];
}

type Given = CommandTools & { readonly options: CommonOptions };

const MANIFESTS = ['pack.yaml', 'pack.yml', 'package.yml', 'package.yaml'];
const NOT_COPIED = new Set(['node_modules', '.git']);

/**
 * Audits this host against the rules in a directory. Needs no agent and changes nothing.
 * @param directory a pack directory with any name, or a directory of packs
 * @throws {AppError} INVALID for a directory without rules
 */
export async function auditLocally(directory: string, given: Given): Promise<AuditLocally> {
  const asked = resolve(given.currentDirectory, directory);
  if (statSync(asked, { throwIfNoEntry: false })?.isDirectory() !== true) {
    throw new AppError('INVALID', `Directory ${asked} not found.`);
  }
  const work = mkdtempSync(join(tmpdir(), 'opsbro-check-'));
  try {
    const place = placeOf(asked, work);
    const places: PackLocation[] = [
      { level: 'core', path: given.packsDirectory },
      { level: 'local', path: place.directory },
    ];
    const { functions, faults } = await loadFunctions(places);
    const added = functions.map((each) => each.function);
    const validators = packValidators(createLanguage(added));
    const tree = loadPackTree({ places, memory: new LastGoodCache(), validators });
    const own = (path: string) => path.startsWith(place.path);
    const shown = (text: string) => text.replaceAll(place.path, place.shown);
    const wrong = [...faults, ...tree.faults].filter(({ path }) => own(path));
    const warnings = tree.warnings
      .filter(({ path }) => own(path))
      .map(({ message }) => shown(message));
    if (wrong.length === 0) requireRules(tree, own, asked, warnings);
    const reports = await auditPacks({
      tree,
      added,
      own,
      work,
      configuredGroups: configuredGroups(given),
    });
    return {
      host: hostname(),
      atMs: systemClock.wallMs(),
      faults: wrong.map(({ message }) => shown(message)),
      warnings,
      reports: reports.map((report) => ({ ...report, path: shown(report.path) })),
    };
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

/** Only a named configuration is read, because the default one may be readable only by root. */
function configuredGroups(given: Given): readonly string[] {
  const { data = given.environment.opsbro.DATA, config } = given.options;
  if (data === undefined && config === undefined) return [];
  return loadConfig({ ...given, flags: agentFlags({ ...given, options: { data, config } }) })
    .groups;
}

interface Place {
  /** A directory of packs. */
  readonly directory: string;
  /** The path that contains all requested files. */
  readonly path: string;
  /** Its name in messages. */
  readonly shown: string;
}

/** The loader expects a directory of packs, each named as in its manifest. */
function placeOf(asked: string, work: string): Place {
  const manifest = MANIFESTS.find((name) => existsSync(join(asked, name)));
  if (manifest === undefined) return { directory: asked, path: asked, shown: asked };
  const path = join(asked, manifest);
  const { value } = readYaml(path, decodeTextFile(path));
  const { name } = z.object({ name: z.string().regex(/^[\w-]+$/) }).safeParse(value).data ?? {
    name: basename(asked),
  };
  const packs = join(work, 'packs');
  const copy = join(packs, name);
  const filter = (source: string) => !NOT_COPIED.has(basename(source));
  cpSync(asked, copy, { recursive: true, filter });
  return { directory: packs, path: copy, shown: asked };
}

function requireRules(
  { packs }: PackTree,
  own: (path: string) => boolean,
  asked: string,
  warnings: readonly string[],
): void {
  if (packs.some(({ files }) => files.compliance.some(({ path }) => own(path)))) return;
  const message = `No rules found in ${asked}: expected a pack with compliance/<name>.yaml, or a directory of such packs.`;
  throw new AppError('INVALID', [message, ...warnings].join('\n'));
}
