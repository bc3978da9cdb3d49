import { posix } from 'node:path';
import type { Host } from '@/agent/collectors/host';
import {
  type AccessLog,
  type Directive,
  includedFiles,
  parseListener,
  unquote,
  valuesOf,
  type WebConfig,
  wordsOf,
} from './web-config';

const COMMON = '%h %l %u %t "%r" %>s %b';
/** Distributions compile these in, without a LoadModule line. */
const STATIC_MODULES = ['core', 'so', 'http', 'log_config', 'logio', 'version', 'unixd'];

export async function readApacheConfig(host: Host, main: string): Promise<WebConfig> {
  const reader = new ConfigReader(host, posix.dirname(main));
  const root = await reader.expand(parse(host.readText(main)), [main]);
  const sites = root.filter(({ name }) => name === 'virtualhost');
  const certificates = sites.flatMap(({ values, children }) => {
    if (!/^on$/i.test(valuesOf([...root, ...children], 'sslengine').at(-1)?.[0] ?? 'on')) return [];
    const own = valuesOf(children, 'sslcertificatefile');
    const inherits = own.length === 0 && valuesOf(children, 'sslengine').length > 0;
    const names = valuesOf(children, 'servername')
      .flat()
      .map((name) => name.replace(/^\w+:\/\/|:\d+$/g, ''));
    return (inherits ? valuesOf(root, 'sslcertificatefile') : own).flat().map((path) => ({
      path: reader.resolve(path),
      listeners: values.flatMap(parseListener),
      names,
    }));
  });
  const global = valuesOf(root, 'sslcertificatefile')
    .flat()
    .map((path) => ({ path: reader.resolve(path), listeners: [], names: [] }));
  const logs = [root, ...sites.map(({ children }) => children)].flatMap((block) =>
    logsOf(block, root),
  );
  return {
    listeners: valuesOf(root, 'listen').flatMap(([address = '']) => parseListener(address)),
    certificates: [...certificates, ...global].filter(({ path }) => !path.includes('${')),
    logs: logs.map(({ path, format }) => ({ path: reader.resolve(path), format })),
  };
}

function logsOf(block: readonly Directive[], root: readonly Directive[]): AccessLog[] {
  const formats = new Map(
    valuesOf([...root, ...block], 'logformat').map(([format, name]) => [name, format]),
  );
  return (
    ['customlog', 'globallog', 'transferlog']
      .flatMap((name) => valuesOf(block, name))
      // A log with an expression may hold only errors, so its rate says nothing.
      .filter(
        ([path = '', , condition = '']) => !/^\||\$\{/.test(path) && !condition.startsWith('expr='),
      )
      .map(([path = '', format]) => ({
        path,
        format: nginxNotation(formats.get(format) ?? format ?? COMMON),
      }))
  );
}

function nginxNotation(format: string): string {
  return format.replace(
    /%%|%[<>!\d,]*(?:\{([^}]*)\})?[<>]?([a-zA-Z])/g,
    (_, argument?: string, letter?: string) => {
      if (letter === undefined) return '%';
      if (letter === 't')
        return argument === undefined ? '[$time_local]' : argument.replace(/\S+/g, '$time');
      if (argument?.toLowerCase() === 'user-agent') return `\${http_user_agent}`;
      return `\${${{ s: 'status', r: 'request' }[letter] ?? 'other'}}`;
    },
  );
}

/** Applies includes, variables and conditions in file order, as Apache does. */
class ConfigReader {
  readonly #host: Host;
  readonly #variables = new Map<string, string>();
  readonly #modules = new Set(STATIC_MODULES);
  #root: string;

  constructor(host: Host, directory: string) {
    this.#host = host;
    this.#root = directory;
    // Debian defines the log directory in this shell script.
    const script = host.tryText(`${directory}/envvars`) ?? '';
    for (const [, name = '', value = ''] of script.matchAll(/^export (\w+)=(\S*)/gm))
      this.#variables.set(
        name,
        unquote(value).replace(/\$\{?(\w+)\}?/g, (_, used) => this.#variables.get(used) ?? ''),
      );
  }

  resolve(path: string): string {
    return posix.resolve(this.#root, path);
  }

  async expand(block: readonly Directive[], parents: readonly string[]): Promise<Directive[]> {
    const expanded: Directive[][] = [];
    for (const each of block) {
      const values = each.values.map((value) =>
        value.replace(/\$\{(\w+)\}/g, (whole, name) => this.#variables.get(name) ?? whole),
      );
      expanded.push(await this.#apply({ ...each, values }, parents));
    }
    return expanded.flat();
  }

  async #apply(
    { name, values, children }: Directive,
    parents: readonly string[],
  ): Promise<Directive[]> {
    const [first = '', second = ''] = values;
    if (name === 'define') this.#variables.set(first, second);
    if (name === 'serverroot') this.#root = first;
    if (name === 'loadmodule') this.#modules.add(moduleName(first));
    if (/^if./.test(name))
      return this.#holds(name, first.replace(/^!/, '')) === first.startsWith('!')
        ? []
        : this.expand(children, parents);
    if (name !== 'include' && name !== 'includeoptional')
      return [{ name, values, children: await this.expand(children, parents) }];
    const included: Directive[][] = [];
    for (const path of await includedFiles(this.#host, this.resolve(first), parents))
      included.push(await this.expand(parse(this.#host.readText(path)), [...parents, path]));
    return included.flat();
  }

  #holds(section: string, subject: string): boolean {
    if (section === 'ifmodule') return this.#modules.has(moduleName(subject));
    if (section === 'ifdefine') return this.#variables.has(subject);
    return section !== 'iffile' || this.#host.exists(this.resolve(subject));
  }
}

/** `mod_ssl.c` and `ssl_module` name the same module. */
function moduleName(text: string): string {
  return text.replace(/^mod_|\.c$|_module$/g, '');
}

function parse(text: string): Directive[] {
  const root: Directive[] = [];
  const open: Directive[][] = [];
  for (const line of text
    .replace(/\\\r?\n/g, '')
    .split('\n')
    .map((each) => each.trim())) {
    const [name, ...values] = wordsOf(line.replace(/^<(.*)>$/, '$1'));
    const children: Directive[] = [];
    if (line.startsWith('</')) open.pop();
    else if (name !== undefined)
      (open.at(-1) ?? root).push({ name: name.toLowerCase(), values, children });
    if (/^<\w/.test(line)) open.push(children);
  }
  return root;
}
