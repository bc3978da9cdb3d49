import { z } from 'zod';
import { percentOf } from '@/agent/collectors/percent-of';
import { type Api, get, numeric, textual } from './api';
import type { Cluster, Storage } from './cluster';
import { type Item, unreadable } from './item';

const thinPoolForm = z
  .object({
    lv: textual,
    vg: textual.nullish(),
    lv_size: numeric,
    used: numeric,
    metadata_size: numeric,
    metadata_used: numeric,
  })
  .transform((pool) => ({
    name: pool.vg ? `${pool.vg}/${pool.lv}` : pool.lv,
    dataPercent: percentOf(pool.used, pool.lv_size),
    metadataPercent: percentOf(pool.metadata_used, pool.metadata_size),
  }));

export type ThinPool = z.output<typeof thinPoolForm>;

/** The request runs lvs, so it is made only if the node has thin storage. */
export async function readThinPools(api: Api, { node, storage }: Cluster): Promise<ThinPool[]> {
  if (!storage.some(isThin)) return [];
  return await get(api, `/nodes/${node}/disks/lvmthin`, z.array(thinPoolForm));
}

export function storageItem(storage: Storage): Item {
  const name = `storage ${storage.storage}`;
  if (storage.status !== 'available')
    return { name, state: 'critical', text: `${name} is inactive or unreachable` };
  const percent = percentOf(storage.disk, storage.maxdisk);
  // Thin pools have their own check, and some types, such as iSCSI, have no size.
  if (percent === undefined || isThin(storage))
    return { name, state: 'ok', text: `${name} is active` };
  return { name, state: 'ok', percent, text: `${name} is ${Math.floor(percent)} % full` };
}

export function thinPoolItems(pools: readonly ThinPool[], { storage }: Cluster): Item[] {
  if (pools.length === 0 && storage.some((one) => isThin(one) && one.status === 'available'))
    return [unreadable('thin pool status', 'thin storage is active, but no pool is listed')];
  return pools.map(({ name: pool, dataPercent, metadataPercent }) => {
    const name = `thin pool ${pool}`;
    if (dataPercent === undefined || metadataPercent === undefined)
      return { name, state: 'unknown', text: `${name} reports no size` };
    const [data, metadata] = [dataPercent, metadataPercent].map(Math.floor);
    const text =
      metadataPercent > dataPercent
        ? `the metadata of ${name} is ${metadata} % full, and its data ${data} %`
        : `${name} is ${data} % full, and its metadata ${metadata} %`;
    return { name, state: 'ok', percent: Math.max(dataPercent, metadataPercent), text };
  });
}

function isThin({ plugintype }: Storage): boolean {
  return plugintype === 'lvmthin';
}
