import { posix } from 'node:path';
import type { Host } from '@/agent/collectors/host';
import {
  type CertificateUse,
  includedFiles,
  parseListener,
  type WebConfig,
  wordsOf,
} from './web-config';

/** Files beside the certificates in a directory. */
const COMPANION = /\.(?:key|issuer|ocsp|sctl)$|\/\.[^/]*$/;

export async function readHaproxyConfig(host: Host, main: string): Promise<WebConfig> {
  const linesOf = (path: string): string[][] => host.readText(path).split('\n').map(wordsOf);
  const lines = linesOf(main);
  const base = lines.find(([name]) => name === 'crt-base')?.[1] ?? posix.dirname(main);
  const certificates: CertificateUse[] = [];
  for (const [, addresses = '', ...options] of lines.filter(([name]) => name === 'bind')) {
    const after = (option: string): string[] =>
      options.filter((_, at) => options[at - 1] === option);
    const listeners = options.includes('accept-proxy')
      ? []
      : addresses.split(',').flatMap(parseListener);
    const listed = after('crt-list').flatMap((list) =>
      linesOf(posix.resolve(base, list)).flatMap(([path]) => path ?? []),
    );
    for (const written of [...after('crt'), ...listed].filter((path) => !/^@|\$/.test(path))) {
      const location = posix.resolve(base, written);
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
