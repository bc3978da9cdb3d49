import { certificateExpiry } from '@/common/monitoring/certificate-expiry';
import type { MonitorDefinition } from '@/common/monitoring/monitor';
import { monitorLabel } from '@/common/monitoring/monitor-label';
import type { MonitorStatus } from '@/common/monitoring/monitor-view';
import type { Sql } from '@/server/db/database';
import type { InventoryItem } from '@/server/monitoring/inventory/inventory-sources';
import type { DeployedMonitors } from './deployed-monitors';
import { findMonitors } from './monitor-store';

/** The certificate of each TLS and HTTPS monitor, from its last probe. */
export async function listMonitorCertificates(
  sql: Sql,
  deployed: DeployedMonitors,
): Promise<InventoryItem[]> {
  const stored = await findMonitors(sql);
  return (await deployed.list()).flatMap(({ name, definition }) => {
    if (definition === null) return [];
    const status = stored.get(name)?.status;
    const expiries = status?.nodes.flatMap((node) => node.certificateExpiresMs ?? []) ?? [];
    if (expiries.length === 0 && !usesTls(definition)) return [];
    const { title, target } = monitorLabel(name, definition);
    return {
      name: target,
      note: `Monitor ${title}`,
      monitor: name,
      ...certificateExpiry(Math.min(...expiries), unknownText(definition, status)),
      isFailing: status?.state === 'critical' || status?.state === 'warning',
    };
  });
}

function usesTls(definition: MonitorDefinition): boolean {
  return (
    definition.type === 'tls' || (definition.type === 'http' && /^https:/i.test(definition.target))
  );
}

/** A failed probe reads no certificate, and an agent before 0.5.0 reports it only in its output. */
function unknownText(definition: MonitorDefinition, status: MonitorStatus | undefined): string {
  if (definition.paused) return 'Unknown: the monitor is paused';
  if (definition.type === 'http' && definition.certificate_days === 0)
    return 'Unknown: the monitor’s certificate warning is off';
  return status?.output ? `Last probe: ${status.output}` : 'Unknown: not probed yet';
}
