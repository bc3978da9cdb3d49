import type { StatusComponent, StatusPageSettings } from '@/common/monitoring/status-page';
import { changeStatusPage } from '@/server/status-page/status-page-service';
import { readStatusPage } from '@/server/status-page/status-page-store';
import type { ApplyContext } from './apply-context';
import { invalidAt } from './config-file';

export function exportStatusPage({ isEnabled, title, components }: StatusPageSettings): object {
  return {
    enabled: isEnabled,
    title,
    services: components.map(({ kind, id, label }) => ({ name: label, [kind]: id })),
  };
}

export async function applyStatusPage({
  database,
  audit,
  files,
  fleet,
  changes,
  by,
}: ApplyContext): Promise<void> {
  const [file, second] = files.filter(({ config }) => config.status_page !== undefined);
  if (file?.config.status_page === undefined) return;
  if (second !== undefined)
    throw invalidAt(
      second.at('status_page'),
      `status_page is already defined at ${file.at('status_page')}.`,
    );
  const { enabled, title, services } = file.config.status_page;
  const components = services.map(
    ({ name, monitor, role }): StatusComponent => ({
      kind: role === undefined ? 'monitor' : 'role',
      id: role ?? monitor ?? '',
      label: name,
    }),
  );
  for (const [index, { kind, id }] of components.entries()) {
    const unmatched = await fleet.unmatched(
      kind === 'role' ? { roles: [id] } : { checks: [`monitors.${id}`] },
    );
    if (unmatched.length > 0)
      changes.warn(file.at('status_page', 'services', index, kind), [
        `The ${kind} ${id} was not found, so it shows no data.`,
      ]);
  }
  const settings = { isEnabled: enabled, title, components };
  const before = exportStatusPage(await readStatusPage(database));
  if (changes.needsSave({ kind: 'status page', name: title }, before, exportStatusPage(settings))) {
    await changeStatusPage(database, audit, settings, by);
  }
}
