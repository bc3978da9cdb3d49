import type { CollectorParameters } from '../define-collector';
import type { Host } from '../host';
import type { TlsTrust } from '../network/service-address';

/**
 * TLS trust from the `tls` and `tls_ca` parameters of service packs.
 * @returns `undefined` if TLS is off
 * @throws {HostFileError} if the certificate file is unreadable
 */
export function tlsTrustOf(host: Host, parameters: CollectorParameters): TlsTrust | undefined {
  if (!parameters.flag('tls')) return undefined;
  const trusted = parameters.text('tls_ca');
  return trusted === '' ? {} : { ca: host.readText(trusted) };
}
