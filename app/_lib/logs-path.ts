/** The Logs page for a problem, which selects the problem's own log. */
export function logsPath(nodeId: string, check: string, item?: string): string {
  return `/nodes/${nodeId}/logs?${new URLSearchParams({ check, ...(item && { item }) })}`;
}
