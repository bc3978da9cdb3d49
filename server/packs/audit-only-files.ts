import { parseYamlValue } from '@/common/base/parse-yaml';
import { RULE_MODES_FILE } from '@/common/compliance/rule-modes';
import { roleOf } from '@/common/packs/pack-file-role';
import type { Sql } from '@/server/db/database';
import { findRevision, findTexts } from './revision-store';
import { shippedPacks } from './shipped-packs';

interface RevisionPath {
  readonly scope: string;
  readonly number: number;
  readonly path: string;
}

const DEFAULT_MODES: Readonly<Record<string, string>> = {
  compliance: 'audit',
  generators: 'enforce',
};

/** Whether a rule file, generator or template certainly changes no host in this revision. */
export async function isAuditOnly(
  sql: Sql,
  { scope, number, path }: RevisionPath,
): Promise<boolean> {
  const [pack = '', folder = ''] = path.split('/');
  const fallback = DEFAULT_MODES[folder];
  const files = (await findRevision(sql, scope, number))?.files ?? [];
  if (fallback === undefined || files.some((file) => file.path === `${pack}/${RULE_MODES_FILE}`))
    return false;
  const roleIn = (each: string): string =>
    each.startsWith(`${pack}/${folder}/`) ? roleOf(each.slice(pack.length + 1)).is : '';
  // Any generator of its pack may use a template.
  const isDeciding = (each: string): boolean =>
    roleIn(path) === 'template' ? roleIn(each) === 'definition' : each === path;
  const own = files.filter((file) => isDeciding(file.path));
  const isInherited = [...shippedPacks().keys()].some(
    (each) => isDeciding(each) && !own.some((file) => file.path === each),
  );
  const texts = await findTexts(
    sql,
    own.map(({ sha256 }) => sha256),
  );
  return (
    !isInherited &&
    own.length > 0 &&
    own.every(({ sha256 }) => modeIn(texts.get(sha256) ?? '', fallback) === 'audit')
  );
}

/** Undefined for an unreadable file or the original's form. */
function modeIn(text: string, fallback: string): unknown {
  try {
    const content = Object(parseYamlValue('', text));
    return 'summary' in content ? (content.mode ?? fallback) : undefined;
  } catch {
    return undefined;
  }
}
