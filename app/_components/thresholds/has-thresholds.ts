// Not beside the schemas, which would add their library to every page with a threshold button.
import type { Thresholds } from '@/common/monitoring/threshold';

/** A port is a number too, but nothing is compared with it. */
export function hasThresholds({ fields }: Pick<Thresholds, 'fields'>): boolean {
  return fields.some(({ name }) => !/(?:^|_)port$/.test(name));
}
