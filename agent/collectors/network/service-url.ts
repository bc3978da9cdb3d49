import { parseUrl } from '@/common/base/parse-url';
import { redactCredentials } from '@/common/base/redact';
import type { ServiceAddress } from './service-address';

/** A service's HTTP endpoint. */
export interface ServiceUrl {
  readonly url: string;
  readonly address: Extract<ServiceAddress, { readonly port: number }>;
}

/**
 * @param text the configured URL, such as `http://127.0.0.1/nginx_status`
 * @param parameter its name in errors, such as `nginx.url`
 * @throws {Error} if it is not an HTTP URL or contains credentials
 */
export function readServiceUrl(text: string, parameter: string): ServiceUrl {
  const url = parseUrl(text);
  if (url === undefined || !/^https?:$/.test(url.protocol) || url.hostname === '') {
    throw new Error(
      `The parameter ${parameter} is ${JSON.stringify(redactCredentials(text))}: expected an address such as http://127.0.0.1/status.`,
    );
  }
  if (url.username !== '' || url.password !== '') {
    throw new Error(`The parameter ${parameter} must not contain a user name or password.`);
  }
  const port = Number(url.port || (url.protocol === 'https:' ? 443 : 80));
  return {
    url: url.href,
    address: { host: url.hostname.replace(/^\[(.*)\]$/, '$1'), port },
  };
}
