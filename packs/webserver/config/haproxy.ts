import { posix } from 'node:path';
import type { Host } from '@/agent/collectors/host';
import {
  type CertificateUse,
  includedFiles,
  isUnresolved,
  type Listener,
  parseListener,
  type WebConfig,
  wordsOf,
} from './web-config';

/** Files beside the certificates in a directory. */
const COMPANION = /\.(?:key|issuer|ocsp|sctl)$|\/\.[^/]*$/;

const SECTION =
  /^(?:global|defaults|frontend|listen|backend|crt-store|peers|log-forward|resolvers|ring|userlist|cache|mailers|program|acme)$/;

type Line = readonly string[];

export async function readHaproxyConfig(host: Host, main: string): Promise<WebConfig> {
  const linesOf = (path: string): Line[] => host.readText(path).split('\n').map(wordsOf);
  const sections = sectionsOf(withVariables(linesOf(main)));
  const stores = sections.filter(([header]) => header?.[0] === 'crt-store');
  const others = sections.filter((section) => !stores.includes(section));
  const base = others.flat().find(([name]) => name === 'crt-base')?.[1] ?? posix.dirname(main);
  const stored = new Map(stores.flatMap((store) => storedFiles(store, base)));
  const certificates: CertificateUse[] = [];
  for (const { options, listeners } of others.flatMap(usesOf)) {
    const listed = valuesAfter(options, 'crt-list').flatMap((list) =>
      list.includes('$')
        ? list
        : linesOf(posix.resolve(base, list)).flatMap(([path]) => path ?? []),
    );
    for (const written of [...valuesAfter(options, 'crt', 'default-crt'), ...listed]) {
      const location = stored.get(written.replace(/^@\//, '')) ?? locate(base, written);
      const paths = host.exists(location) ? await includedFiles(host, location) : [location];
      certificates.push(
        ...paths
          .filter((path) => !COMPANION.test(path))
          .map((path) => ({ path, listeners, names: [] })),
      );
    }
  }
  return { listeners: [], certificates, logs: [] };
}

/** A reference that cannot be resolved stays as it is written. */
function locate(base: string, written: string): string {
  return isUnresolved(written) ? written : posix.resolve(base, written);
}

function valuesAfter(words: Line, ...keywords: string[]): string[] {
  return words.filter((_, at) => keywords.includes(words[at - 1] ?? ''));
}

/** Expands the variables that the file itself sets. */
function withVariables(lines: readonly Line[]): Line[] {
  const variables = new Map<string | undefined, string | undefined>();
  return lines.map((line) => {
    const words = line.map((word) =>
      word.replace(/\$\{(\w+)\}|\$(\w+)/g, (all, a, b) => variables.get(a ?? b) ?? all),
    );
    if (words[0] === 'setenv') variables.set(words[1], words[2]);
    return words;
  });
}

function sectionsOf(lines: readonly Line[]): Line[][] {
  const sections: Line[][] = [[]];
  for (const line of lines) {
    if (SECTION.test(line[0] ?? '')) sections.push([]);
    sections.at(-1)?.push(line);
  }
  return sections;
}

/** The files of a crt-store by their references, such as `@web/shop`. */
function storedFiles([header, ...lines]: readonly Line[], globalBase: string): [string, string][] {
  const prefix = header?.[1] === undefined ? '' : `@${header[1]}/`;
  const files: [string, string][] = [];
  let base = globalBase;
  for (const [keyword, ...options] of lines) {
    if (keyword === 'crt-base') base = options[0] ?? base;
    const [file] = keyword === 'load' ? valuesAfter(options, 'crt') : [];
    if (file !== undefined)
      files.push([prefix + (valuesAfter(options, 'alias')[0] ?? file), locate(base, file)]);
  }
  return files;
}

/** `ssl-f-use` applies to those TLS listeners of its section that name no certificate. */
function usesOf(section: readonly Line[]): { options: Line; listeners: Listener[] }[] {
  const binds = section
    .filter(([name]) => name === 'bind')
    .map(([, addresses = '', ...options]) => ({
      options,
      listeners: options.includes('accept-proxy')
        ? []
        : addresses.split(',').flatMap(parseListener),
    }));
  const listeners = binds
    .filter(({ options }) => options.includes('ssl') && !valuesAfter(options, 'crt', 'crt-list')[0])
    .flatMap((bind) => bind.listeners);
  const shared = section.filter(([name]) => name === 'ssl-f-use');
  return [...binds, ...shared.map((options) => ({ options, listeners }))];
}
