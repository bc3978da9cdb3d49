/**
 * Determines the FQDN from local data, without DNS.
 * @param hosts the content of `/etc/hosts`, searched for a qualified hostname; see hosts(5)
 */
export function fullName(hostname: string, hosts: string): string {
  if (hostname.includes('.')) return hostname;
  for (const line of hosts.split('\n')) {
    const [, ...names] = line.replace(/#.*/, '').trim().split(/\s+/);
    const full = names.find((name) => name.toLowerCase().startsWith(`${hostname.toLowerCase()}.`));
    if (full !== undefined) return full;
  }
  return hostname;
}
