import type { HttpRequest } from '@/agent/collectors/probe/http-request';
import type { ProbeTarget } from '@/agent/collectors/probe/probe-target';

/**
 * Reads the options that define a target's request. Errors never include their values.
 * @param secrets one `NAME=value` per line
 */
export function requestOptions(
  target: ProbeTarget,
  secrets: string,
): Pick<HttpRequest, 'method' | 'headers' | 'body' | 'proxy'> {
  const body = target.option('body');
  const method = target.option('method')?.toUpperCase() ?? (body === undefined ? 'GET' : 'POST');
  if (!/^[A-Z]+$/.test(method) || method === 'CONNECT')
    throw target.fault('method=: expected a method such as GET, HEAD or POST');
  return {
    method,
    headers: headersOf(target, secrets),
    body: body && expand(body, target, secrets),
    proxy: proxyOf(target, secrets),
  };
}

function expand(text: string, { fault }: ProbeTarget, secrets: string): string {
  return text.replace(/\$\{([\w-]+)\}/g, (_, name: string) => {
    const line = secrets.split(/\r?\n/).find((each) => each.startsWith(`${name}=`));
    if (line === undefined) throw fault(`${name} is not defined in the http.secrets parameter`);
    return line.slice(name.length + 1);
  });
}

function credential(name: string, target: ProbeTarget, secrets: string): string | undefined {
  const text = target.option(name);
  if (text === undefined) return undefined;
  if (/^\$\{[\w-]+\}$/.test(text)) return expand(text, target, secrets);
  throw target.fault(
    `targets are visible to all users: write ${name}=\${NAME} and define NAME in the http.secrets parameter`,
  );
}

function basicAuth(
  prefix: '' | 'proxy_',
  target: ProbeTarget,
  secrets: string,
): string | undefined {
  const user = target.option(`${prefix}user`);
  const password = credential(`${prefix}password`, target, secrets);
  if (user === undefined && password === undefined) return undefined;
  if (user?.includes(':'))
    throw target.fault(`${prefix}user= must not contain a colon; use ${prefix}password=`);
  return `Basic ${Buffer.from(`${user ?? ''}:${password ?? ''}`).toString('base64')}`;
}

function headersOf(target: ProbeTarget, secrets: string): Record<string, string> {
  const basic = basicAuth('', target, secrets);
  const bearer = credential('bearer', target, secrets);
  const lines = target.values('header').map((line) => expand(line, target, secrets));
  if (basic !== undefined) lines.push(`authorization: ${basic}`);
  if (bearer !== undefined) lines.push(`authorization: Bearer ${bearer}`);
  const headers = new Map<string, string>();
  for (const line of lines) {
    const [, written, value = ''] = /^([\w.-]+):[ \t]*(.*)$/.exec(line) ?? [];
    const name = written?.toLowerCase();
    if (name === undefined) throw target.fault('header=: expected "Name: value"');
    if (headers.has(name)) throw target.fault(`the ${name} header is set twice`);
    // Node.js writes header strings as Latin-1.
    headers.set(name, Buffer.from(value).toString('latin1'));
  }
  return Object.fromEntries(headers);
}

function proxyOf(target: ProbeTarget, secrets: string): HttpRequest['proxy'] {
  const text = target.option('proxy');
  const authorization = basicAuth('proxy_', target, secrets);
  if (text === undefined && authorization === undefined) return undefined;
  if (text === undefined || !/^http:\/\/[^@]+$/.test(text) || !URL.canParse(text)) {
    throw target.fault(
      'proxy=: expected a URL without credentials, such as http://proxy.example:3128',
    );
  }
  return {
    url: new URL(text),
    headers: authorization === undefined ? {} : { 'proxy-authorization': authorization },
  };
}
