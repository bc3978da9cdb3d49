import { isIP } from 'node:net';
import { type HttpRequest, siteUrl } from './http-request';

interface Cookie {
  readonly pair: string;
  readonly path: string;
  readonly appliesTo: (url: URL) => boolean;
}

/** Cookies for the redirects of one probe (RFC 6265). Login pages often loop without them. */
export class RedirectCookies {
  readonly #cookies = new Map<string, Cookie>();

  store(
    request: HttpRequest,
    {
      'set-cookie': lines = [],
      date = '',
    }: { 'set-cookie'?: string[] | undefined; date?: string | undefined },
    wallMs = 0,
  ): void {
    const from = siteUrl(request);
    for (const line of lines) {
      const [pair = '', ...rest] = line.split(';').map((part) => part.trim());
      const attributes = new Map(rest.map(parseAttribute));
      const domain = attributes.get('domain')?.replace(/^\./, '').toLowerCase();
      if (domain && !isInDomain(from.hostname, domain)) continue;
      const given = attributes.get('path');
      const path = given?.startsWith('/')
        ? given.replace(/\/$/, '')
        : from.pathname.replace(/\/[^/]*$/, '');
      const isExpired = attributes.has('max-age')
        ? Number(attributes.get('max-age')) <= 0
        : Date.parse(attributes.get('expires') ?? '') <= (Date.parse(date) || wallMs);
      this.#cookies.set([pair.split('=')[0], domain || from.hostname, path].join(';'), {
        pair,
        path,
        appliesTo: ({ protocol, hostname, pathname }) =>
          !isExpired &&
          (protocol === 'https:' || !attributes.has('secure')) &&
          (domain ? isInDomain(hostname, domain) : hostname === from.hostname) &&
          `${pathname}/`.startsWith(`${path}/`),
      });
    }
  }

  addTo(request: HttpRequest): HttpRequest {
    const url = siteUrl(request);
    const pairs = [...this.#cookies.values()]
      .filter((one) => one.appliesTo(url))
      .sort((a, b) => b.path.length - a.path.length)
      .map(({ pair }) => pair);
    const cookie = [request.headers.cookie, ...pairs].filter(Boolean).join('; ');
    return cookie === '' ? request : { ...request, headers: { ...request.headers, cookie } };
  }
}

function parseAttribute(text: string): [string, string] {
  const [name = '', ...value] = text.split('=');
  return [name.trim().toLowerCase(), value.join('=').trim()];
}

function isInDomain(host: string, domain: string): boolean {
  return (
    host === domain || (isIP(host) === 0 && domain.includes('.') && host.endsWith(`.${domain}`))
  );
}
