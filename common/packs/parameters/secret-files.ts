import { withLineFeeds } from '@/common/base/parse-yaml';
import { typedValue } from '@/common/base/yaml-as-typed';

/**
 * The paths to which a pack's rules and generators write a secret. Parameters in a path are
 * filled in, and any other reference becomes `*`.
 * @param texts the pack's files by their path within it
 */
export function secretFilesOf(
  secret: string,
  texts: ReadonlyMap<string, string>,
  valueFor: (name: string) => unknown,
): string[] {
  const reference = new RegExp(`parameters\\.${secret}(?![\\w-])`);
  const paths = [...texts].flatMap(([path, text]) => {
    if (!/\.ya?ml$/.test(path) || path.startsWith('generators/templates/')) return [];
    const document = documentOf(text);
    if (path.startsWith('generators/')) {
      const template = texts.get(`generators/templates/${valuesOf('template', document)}`);
      return reference.test(template ?? '') ? valuesOf('path', document) : [];
    }
    const rules = [...valuesOf('rules', document).flat(), ...valuesOf('rule', document)];
    return valuesOf(
      'file',
      rules.filter((rule) => reference.test(JSON.stringify(rule)) && !isDownload(rule)),
    );
  });
  const filled = paths.map((path) =>
    String(path)
      .replace(/\{\{\s*parameters\.([\w-]+)\s*\}\}/g, (_, name) => String(valueFor(name) ?? '*'))
      .replace(/\{\{.*?\}\}/g, '*'),
  );
  return [...new Set(filled)].sort();
}

/** `*` matches within one directory or file name. */
export function isSecretFile(patterns: readonly string[], path: string): boolean {
  const literal = (text: string): string => text.replace(/[^\w/]/g, '\\$&');
  return patterns.some((pattern) =>
    new RegExp(`^${pattern.split(/\*+/).map(literal).join('[^/]*')}$`).test(path),
  );
}

/** It sends its secret to a server, and does not write it to its file. */
function isDownload(rule: unknown): boolean {
  return 'get-url' in Object(rule) || Object(rule).type === 'get-url';
}

/** The values of a key, at any depth. */
function valuesOf(key: string, value: unknown): unknown[] {
  if (value === null || typeof value !== 'object') return [];
  return Object.entries(value).flatMap(([name, inner]) =>
    name === key ? [inner] : valuesOf(key, inner),
  );
}

/** An old revision can hold any text. Agents report its errors. */
export function documentOf(text: string): unknown {
  try {
    return typedValue(withLineFeeds(text), { uniqueKeys: false, merge: true, logLevel: 'error' });
  } catch {
    return undefined;
  }
}
