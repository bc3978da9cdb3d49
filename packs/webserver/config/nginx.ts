import { posix } from 'node:path';
import type { Host } from '@/agent/collectors/host';
import {
  type AccessLog,
  type Directive,
  descendants,
  includedFiles,
  parseListener,
  unquote,
  valuesOf,
  type WebConfig,
} from './web-config';

const TOKEN =
  /#.*|"(?:\\[\s\S]|[^"\\])*"|'(?:\\[\s\S]|[^'\\])*'|[;{}]|(?:\$\{\w+\}|\\.|[^\s;{}])+/g;
const COMBINED = '$remote_addr - $remote_user [$time_local] "$request" $status ';
const DEFAULT_LOG = '/var/log/nginx/access.log';

export async function readNginxConfig(host: Host, main: string): Promise<WebConfig> {
  const directory = posix.dirname(main);
  const expand = async (
    block: readonly Directive[],
    parents: readonly string[],
  ): Promise<Directive[]> => {
    const expanded: Directive[][] = [];
    for (const each of block) {
      if (each.name !== 'include')
        expanded.push([{ ...each, children: await expand(each.children, parents) }]);
      else
        for (const path of await includedFiles(
          host,
          posix.resolve(directory, each.values[0] ?? ''),
          parents,
        ))
          expanded.push(await expand(parse(host.readText(path)), [...parents, path]));
    }
    return expanded.flat();
  };
  const root = await expand(parse(host.readText(main)), [main]);
  const http = root.filter(({ name }) => name === 'http').flatMap(({ children }) => children);
  const servers = root.flatMap(({ children: outer }) =>
    outer
      .filter(({ name }) => name === 'server')
      .map(({ children }) => serverOf(children, outer, directory)),
  );
  return {
    listeners: servers.flatMap(({ listeners }) => listeners),
    certificates: servers.flatMap(({ certificates }) => certificates),
    logs: logsOf(http, directory),
  };
}

function serverOf(
  block: readonly Directive[],
  outer: readonly Directive[],
  directory: string,
): Omit<WebConfig, 'logs'> {
  const listens = valuesOf(block, 'listen');
  const listenersOf = (lines: typeof listens) =>
    lines.flatMap(([address = '']) => parseListener(address));
  const secure = listens.filter((values) => values.includes('ssl'));
  const own = valuesOf(block, 'ssl_certificate');
  const paths = own.length > 0 || secure.length === 0 ? own : valuesOf(outer, 'ssl_certificate');
  const listeners = listenersOf(secure.filter((values) => !values.includes('proxy_protocol')));
  const names = valuesOf(block, 'server_name').flat();
  return {
    listeners: listenersOf(listens.length === 0 ? [['80']] : listens),
    certificates: paths
      .flat()
      .filter(isFileName)
      .map((path) => ({ path: posix.resolve(directory, path), listeners, names })),
  };
}

function logsOf(http: readonly Directive[], directory: string): AccessLog[] {
  const formats = new Map(
    valuesOf(http, 'log_format').map(([name, ...parts]) => [
      name,
      parts.filter((part) => !part.startsWith('escape=')).join(''),
    ]),
  );
  const declared = valuesOf(descendants(http), 'access_log');
  const isPackaged = directory === '/etc/nginx';
  const prefix = isPackaged ? '/usr/share/nginx' : posix.dirname(directory);
  if (valuesOf(http, 'access_log').length === 0)
    declared.push([isPackaged ? DEFAULT_LOG : 'logs/access.log']);
  return (
    declared
      // A conditional log may hold only errors, so its rate says nothing.
      .filter(
        ([path = '', ...options]) =>
          isFileName(path) && !options.some((each) => /^(?:if=|gzip)/.test(each)),
      )
      .map(([path = '', format]) => ({
        path: posix.resolve(prefix, path),
        format: formats.get(format) ?? COMBINED,
      }))
  );
}

function isFileName(value: string): boolean {
  return !/^(?:off$|syslog:|data:)|\$/.test(value);
}

function parse(text: string): Directive[] {
  const root: Directive[] = [];
  const open: Directive[][] = [];
  let words: string[] = [];
  for (const [token] of text.matchAll(TOKEN)) {
    if (token.startsWith('#')) continue;
    if (!/^[;{}]$/.test(token)) {
      words.push(unquote(token));
      continue;
    }
    const [name = '', ...values] = words;
    const children: Directive[] = [];
    words = [];
    if (token === '}') open.pop();
    else (open.at(-1) ?? root).push({ name, values, children });
    if (token === '{') open.push(children);
  }
  return root;
}
