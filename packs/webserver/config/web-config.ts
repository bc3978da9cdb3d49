import { isIP } from 'node:net';
import type { Host } from '@/agent/collectors/host';
import { expandGlob } from '@/agent/collectors/service/expand-glob';

export interface Listener {
  readonly host: string;
  readonly port: number;
}

export interface CertificateUse {
  readonly path: string;
  readonly listeners: readonly Listener[];
  readonly names: readonly string[];
}

export interface AccessLog {
  readonly path: string;
  /** In the notation of nginx. Empty for Caddy's structured logs. */
  readonly format: string;
}

/** What a web server's configuration files declare. */
export interface WebConfig {
  /** The addresses of Caddy's backends. */
  readonly upstreams?: readonly string[];
  readonly listeners: Listener[];
  readonly certificates: CertificateUse[];
  readonly logs: AccessLog[];
}

export interface Directive {
  readonly name: string;
  readonly values: readonly string[];
  readonly children: Directive[];
}

export function valuesOf(block: readonly Directive[], name: string): (readonly string[])[] {
  return block.filter((each) => each.name === name).map(({ values }) => values);
}

export function descendants(block: readonly Directive[]): Directive[] {
  return block.flatMap((each) => [each, ...descendants(each.children)]);
}

/** Parses `443`, `*:443` or `[::]:443`. A wildcard becomes loopback; names are never resolved. */
export function parseListener(text: string): Listener[] {
  const [, address = '', port] = /^(?:(.*):)?(\d{1,5})$/.exec(text) ?? ['', text, '80'];
  const bare = address.replace(/^\[|\]$/g, '');
  const host = bare
    .replace(/^(?:|\*|_default_|0\.0\.0\.0|localhost)$/, '127.0.0.1')
    .replace(/^::$/, '::1');
  return isIP(host) === 0 || Number(port) > 65_535 ? [] : [{ host, port: Number(port) }];
}

export function unquote(word: string): string {
  if (!/^(["']).*\1$/s.test(word)) return word;
  return word
    .slice(1, -1)
    .replace(/\\(["'\\t])/g, (_, escaped) => (escaped === 't' ? '\t' : escaped));
}

/** The words of a line, up to a comment. */
export function wordsOf(line: string): string[] {
  const words = line.match(/#.*|"(?:\\.|[^"\\])*"|'[^']*'|\S+/g) ?? [];
  return words.filter((word) => !word.startsWith('#')).map(unquote);
}

/**
 * The existing files that a pattern or directory includes.
 * @param parents the including files, which would form a cycle
 */
export async function includedFiles(
  host: Host,
  pattern: string,
  parents: readonly string[] = [],
): Promise<string[]> {
  const paths = await expandGlob(pattern, { names: async (path) => host.list(path) });
  const isDirectory = (path: string): boolean =>
    host.exists(`${path}/.`) && host.tryText(path) === undefined;
  const files = paths
    .flatMap((path) =>
      isDirectory(path)
        ? host
            .list(path)
            .map((name) => `${path}/${name}`)
            .sort()
        : path,
    )
    .filter((path) => host.exists(path) && !isDirectory(path));
  const repeated = files.find((path) => parents.includes(path));
  if (repeated !== undefined) throw new Error(`${repeated} includes itself`);
  return files;
}

/** Whether a certificate's path still has a variable, or refers to an unknown store. */
export function isUnresolved(path: string): boolean {
  return /^@|\$/.test(path);
}
