/** Whether a listen address is reachable only from this host. */
export function isLoopbackHost(host: string): boolean {
  return /^(localhost|::1|127\.\d{1,3}\.\d{1,3}\.\d{1,3})$/.test(host);
}
