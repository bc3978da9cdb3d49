import { Document, isScalar, LineCounter, visit } from 'yaml';
import { z } from 'zod';
import { AppError, messageOf } from '@/common/base/errors';
import { offsetOf, parseYaml } from '@/common/base/parse-yaml';
import { storable } from '@/common/base/text';
import { type Config, configSchema } from './config-schema';

export const configSource = z.strictObject({
  path: z.string().min(1).max(4_096).describe('The name to use in error messages.'),
  text: z.string(),
  secrets: z
    .record(z.string(), z.string())
    .default({})
    .describe('The values that the file refers to, by env:NAME or file:PATH.'),
});

export type ConfigSource = z.output<typeof configSource>;

export interface ConfigFile extends ConfigSource {
  readonly config: Config;
  /** The position of a key, as `alerting.yaml:12`. */
  at(...keys: PropertyKey[]): string;
}

const ERRORS_MAX = 20;

export function invalidAt(position: string, message: string): AppError {
  return new AppError('INVALID', `${position}: ${message}`);
}

/** The key of a reference in `secrets`. */
export function referenceKey(reference: { env: string } | { file: string }): string {
  return 'env' in reference ? `env:${reference.env}` : `file:${reference.file}`;
}

/** @throws {AppError} INVALID with the file and line of each error */
export function readConfigFile(source: ConfigSource): ConfigFile {
  const lines = new LineCounter();
  const document = parseYaml(source.text, lines, '1.2', { merge: true });
  const lineAt = (offset: number): string =>
    `${source.path}:${Math.max(1, lines.linePos(offset).line)}`;
  const at = (...keys: PropertyKey[]): string => lineAt(offsetOf(document, keys));
  const [error] = document.errors;
  if (error?.code === 'MULTIPLE_DOCS')
    throw invalidAt(lineAt(error.pos[0]), 'Expected one YAML document per file.');
  if (error !== undefined) throw invalidAt(lineAt(error.pos[0]), `Invalid YAML: ${error.message}.`);
  if (document.contents === null)
    throw invalidAt(at(), 'The file is empty. Expected channels, routes, silences or status_page.');
  const read = configSchema.safeParse(textValues(document, lineAt), {
    error: ({ input }) => (input === undefined ? 'required' : undefined),
  });
  if (read.success) return { ...source, config: read.data, at };
  const errors = read.error.issues.slice(0, ERRORS_MAX).map((issue) => {
    const keys = [
      ...issue.path,
      ...(issue.code === 'unrecognized_keys' ? issue.keys.slice(0, 1) : []),
    ];
    return [at(...keys), z.core.toDotPath(keys), issue.message].filter(Boolean).join(': ');
  });
  throw new AppError('INVALID', errors.join('\n'));
}

/** Reads scalars as they were typed, because a long chat ID would lose digits as a number. */
function textValues(document: Document, lineAt: (offset: number) => string): unknown {
  visit(document, {
    Scalar(key, node) {
      // YAML reads the negation in `group: !web` as a tag and drops it.
      if (node.tag?.startsWith('!'))
        throw invalidAt(lineAt(node.range?.[0] ?? 0), 'Quote a value that starts with "!".');
      if (key !== 'key' && node.value !== null) node.value = storable(node.source ?? '');
    },
  });
  try {
    return document.toJS({ maxAliasCount: 1_000 });
  } catch (error) {
    throw invalidAt(lineAt(0), `Invalid YAML: ${messageOf(error)}.`);
  }
}

/** The CLI replaces these in its output, so they are written as escapes. */
const CONTROLS = /[\u007f-\u009f\p{Bidi_Control}]/gu;

export function configText(sections: object): string {
  const document = new Document(sections, { aliasDuplicateObjects: false });
  document.commentBefore = ` Apply with: opsbro server config apply FILE
 { stored: true } keeps a secret. To set one, use { env: NAME } or { file: PATH }.`;
  visit(document, {
    Map(_, node) {
      node.flow = node.items.length === 0 || node.has('stored');
    },
    Seq(_, node) {
      node.flow = node.items.every(isScalar);
    },
    Scalar(_, node) {
      if (String(node.value).search(CONTROLS) >= 0) node.type = 'QUOTE_DOUBLE';
    },
  });
  return document
    .toString({ lineWidth: 0 })
    .replace(CONTROLS, (control) => `\\u${control.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
