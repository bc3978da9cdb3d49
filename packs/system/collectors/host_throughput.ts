import {
  type CollectContext,
  defineCollector,
  notEligible,
} from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { gauge, optional } from '@/agent/collectors/shape';
import { diskFactors, outerInterfaces } from '../device-stack';
import { isOwnInterface } from '../network-interfaces';
import { parseDiskstats, SECTOR_BYTES } from './iostats';
import { parseNetDev } from './networktraffic';

/** Sources: `/proc/net/dev`, `/proc/diskstats`, and the links between devices in `/sys`. */
export default defineCollector({
  name: 'host_throughput',
  summary: 'Network and disk totals that count each byte once, on any stack of devices.',
  intervalMs: 10_000,
  shape: {
    'recv_bytes/s': optional(gauge('bytes/s', 'Received on physical interfaces.')),
    'trans_bytes/s': optional(gauge('bytes/s', 'Sent on physical interfaces.')),
    'read_bytes/s': optional(gauge('bytes/s', 'Read from the topmost block devices.')),
    'write_bytes/s': optional(
      gauge(
        'bytes/s',
        'Written to the topmost block devices. ZFS and Btrfs mirrors count per disk.',
      ),
    ),
  },
  async collect({ host, rate }) {
    const { network, disks } = await readDevices(host);
    if (network.length + disks.length === 0)
      return notEligible('no network interface or disk found');
    return {
      kind: 'data',
      data: {
        'recv_bytes/s': totalOf(network, 'inward', rate),
        'trans_bytes/s': totalOf(network, 'outward', rate),
        'read_bytes/s': totalOf(disks, 'inward', rate),
        'write_bytes/s': totalOf(disks, 'outward', rate),
      },
    };
  },
});

interface Device {
  readonly name: string;
  /** Converts its counters to bytes in the total. */
  readonly factor: number;
  readonly inward: number;
  readonly outward: number;
}

async function readDevices(host: Host): Promise<Record<'network' | 'disks', Device[]>> {
  if (host.portable !== undefined) {
    const all = (await host.portable.interfaces()).filter(({ name }) => isOwnInterface(name));
    const hardware = all.filter(({ isHardware }) => isHardware);
    const network = (hardware.length > 0 ? hardware : all).map((one) => ({
      name: one.name,
      factor: 1,
      inward: one.receivedBytes,
      outward: one.sentBytes,
    }));
    return { network, disks: [] };
  }
  const traffic = parseNetDev(host.readText('/proc/net/dev'));
  const counters = parseDiskstats(host.tryText('/proc/diskstats') ?? '');
  const { outer, factors } = stackOf(host, [...traffic.keys()], [...counters.keys()]);
  return {
    network: [...traffic]
      .filter(([name]) => outer.includes(name))
      .map(([name, one]) => ({
        name,
        factor: 1,
        inward: one.recv_bytes,
        outward: one.trans_bytes,
      })),
    disks: [...counters].flatMap(([name, [, , inward = 0, , , , outward = 0]]) => {
      const factor = factors.get(name);
      return factor === undefined
        ? []
        : [{ name: `/dev/${name}`, factor: factor * SECTOR_BYTES, inward, outward }];
    }),
  };
}

interface Stack {
  readonly mark: string;
  readonly outer: readonly string[];
  readonly factors: ReadonlyMap<string, number>;
}

const RESCAN_MS = 60_000;
const stacks = new WeakMap<Host, Stack>();

function stackOf(host: Host, interfaces: readonly string[], disks: readonly string[]): Stack {
  const mark = `${Math.floor(host.nowMs() / RESCAN_MS)} ${interfaces} ${disks}`;
  const known = stacks.get(host);
  if (known?.mark === mark) return known;
  const stack = { mark, outer: outerInterfaces(host, interfaces), factors: diskFactors(host) };
  stacks.set(host, stack);
  return stack;
}

/** Rates are per device, so that one that appears or resets causes no spike. */
function totalOf(
  devices: readonly Device[],
  direction: 'inward' | 'outward',
  rate: CollectContext['rate'],
): number | undefined {
  const rates = devices.flatMap((device) => {
    const perSecond = rate(`${device.name} ${direction}`, device[direction]);
    return perSecond === undefined ? [] : [perSecond * device.factor];
  });
  return rates.length === 0
    ? undefined
    : Math.max(
        0,
        rates.reduce((sum, one) => sum + one),
      );
}
