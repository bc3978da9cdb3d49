/** Whether the path is an agent download. `/agent` itself is a WebSocket. */
export function isInstallPath(path: string): boolean {
  return path === '/install.sh' || path.startsWith('/agent/');
}
