import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { fact, gauge, optional } from '@/agent/collectors/shape';
import { type Mount, parseMountinfo } from '../mounts/mount-table';
import { unexpectedlyReadOnly } from '../mounts/read-only';
import { realMounts } from '../mounts/real-mounts';
import { SpaceForecast } from '../mounts/space-forecast';
import { perHost } from '../per-host';
import { detectContainer } from '../virtualisation/container';

/** Sources: `/proc/self/mountinfo`, `/etc/fstab` and statfs(2). */
export default defineCollector({
  name: 'disk_health',
  summary: 'File systems that became read-only or are filling up.',
  intervalMs: 60_000,
  shape: {
    mounts: gauge('count', 'Monitored file systems.'),
    read_only: optional(
      fact<string[]>('Read-only file systems that should be writable. Absent in containers.'),
    ),
    filling: optional(
      fact<string[]>(
        'File systems predicted to fill within disk_forecast_hours. Absent for the first hour.',
      ),
    ),
  },
  async collect({ host, parameters }) {
    const mounts = realMounts(parseMountinfo(host.tryText('/proc/self/mountinfo') ?? ''));
    if (mounts.length === 0) return notEligible('no file systems found in /proc/self/mountinfo');
    const read_only =
      detectContainer(host) === 'none' ? unexpectedlyReadOnly(host, mounts) : undefined;
    const forecasts = await forecastAll(host, mounts);
    const filling = forecasts
      .filter(({ hours }) => hours < parameters.number('disk_forecast_hours'))
      .map(({ point, hours }) => `${point} in ${Math.ceil(hours)} h`);
    return {
      kind: 'data',
      data: {
        mounts: mounts.length,
        read_only,
        filling: forecasts.length > 0 ? filling : undefined,
      },
    };
  },
});

const history = perHost(() => ({ forecasts: new Map<string, SpaceForecast>() }));

async function forecastAll(
  host: Host,
  mounts: readonly Mount[],
): Promise<{ point: string; hours: number }[]> {
  const state = history(host);
  state.forecasts = new Map(
    mounts.map(({ point }) => [point, state.forecasts.get(point) ?? new SpaceForecast()]),
  );
  const results = [...state.forecasts].map(async ([point, forecast]) => {
    // The diskusage collector reports unreachable mounts.
    const space = await host.space(point).catch(() => undefined);
    if (space === undefined) return [];
    forecast.add({ atMs: host.nowMs(), availableBytes: space.availableBytes });
    const hours = forecast.hoursLeft();
    return hours === undefined ? [] : [{ point, hours }];
  });
  return (await Promise.all(results)).flat();
}
