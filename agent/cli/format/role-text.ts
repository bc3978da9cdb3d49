import type { RoleHealth } from '@/common/monitoring/role';
import type { Output, Paint } from '../output';

/**
 * A symbol and label for each state, so that colour is never the only indicator. Most urgent first.
 */
const MARKS: Record<RoleHealth, { readonly shape: string; readonly paint: Paint }> = {
  failing: { shape: '▲', paint: 'red' },
  unknown: { shape: '?', paint: 'yellow' },
  passing: { shape: '●', paint: 'green' },
};

export const HEALTH_ORDER = Object.keys(MARKS);

export function healthText(health: RoleHealth, out: Output): string {
  const { shape, paint } = MARKS[health];
  return out.paint(paint, `${shape} ${health}`);
}
