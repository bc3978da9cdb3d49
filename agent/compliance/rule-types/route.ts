import { BlockList, isIPv6 } from 'node:net';
import { z } from 'zod';
import { valueClaims } from '../definitions/claims';
import {
  COMPLIANT,
  defineRuleType,
  type Finding,
  manualFinding,
} from '../definitions/define-rule-type';
import { present } from '../definitions/parameter-schemas';
import { inMainTable, type Route, readRoutes, shortAddress } from '../inspection/routes';
import type { Change } from '../planning/change';

const COMMAND_MS = 10_000;
const address = z.union([z.ipv4(), z.ipv6()]);

export const route = defineRuleType({
  name: 'route',
  summary: 'Manages an IP route. Reapplied on the first run after a reboot.',
  proof:
    'The main routing table has the route and none to the same destination with a lower metric, or lacks it with present: false. More specific routes, policy routing and the reachability of the gateway are not examined.',
  parameters: z
    .strictObject({
      to: z
        .union([z.cidrv4(), z.cidrv6()])
        .describe('Destination, such as 10.1.0.0/16. Use 0.0.0.0/0 or ::/0 for the default route.'),
      via: address.optional().describe('Gateway.'),
      device: z
        .string()
        .regex(/^[A-Za-z0-9][\w.@:-]{0,14}$/, 'expected an interface such as eth0')
        .optional()
        .describe('Outgoing interface.'),
      present,
    })
    .refine(({ via, device, present }) => !present || via !== undefined || device !== undefined, {
      error: 'expected via or a device',
    }),
  manages({ to, via, device, present }) {
    const [start = '', length = ''] = to.split('/');
    const gateway = via && shortAddress(via);
    return valueClaims(`route to ${shortAddress(start)}/${length}`, {
      [gateway === undefined && device === undefined
        ? 'existence'
        : `next hop ${gateway ?? device}`]: present,
      ...(present && { existence: true, gateway, device }),
    });
  },
  async inspect({ to, via, device, present }, machine) {
    const [start = '', length = ''] = to.split('/');
    const routes = await readRoutes(machine.files);
    const found = await inMainTable(
      routes.filter((each) => isSameNetwork(each.to, start, length)),
      machine,
    );
    const isRight = (each: Route) =>
      (via === undefined || each.via === shortAddress(via)) &&
      (device === undefined || each.device === device);
    if (found.some(isRight) === present)
      return present ? unusedFinding(to, found, isRight) : COMPLIANT;
    const nextHop = [...(via ? ['via', via] : []), ...(device ? ['dev', device] : [])];
    const verb = present ? 'replace' : 'delete';
    const words = ['ip', isIPv6(start) ? '-6' : '-4', 'route', verb, to, ...nextHop];
    const object = `route to ${to}`;
    const change: Change = { is: 'command', object, words, timeoutMs: COMMAND_MS };
    const has = found.map(nextHopOf).join(', ') || 'none';
    const expected = (present ? nextHop : ['none', ...nextHop]).join(' ');
    return { differences: [{ what: object, expected, found: has }], changes: [change] };
  },
});

/** The kernel clears the host bits of a destination such as fd00::1/64. */
function isSameNetwork(listed: string, start: string, length: string): boolean {
  const [address = '', bits] = listed.split('/');
  if (Number(bits) !== Number(length) || isIPv6(address) !== isIPv6(start)) return false;
  const family = isIPv6(start) ? 'ipv6' : 'ipv4';
  const network = new BlockList();
  network.addSubnet(start, Number(length), family);
  return network.check(address, family);
}

/** The preferred route is not replaced, because it may carry the host's traffic. */
function unusedFinding(
  to: string,
  routes: readonly Route[],
  isRight: (route: Route) => boolean,
): Finding {
  const wanted = routes.filter(isRight);
  const preferred = routes.filter(({ metric }) => wanted.every((each) => metric < each.metric));
  const expected = wanted.map(nextHopOf).join(', ');
  return manualFinding(
    preferred.map((each) => ({ what: `route to ${to}`, expected, found: nextHopOf(each) })),
    'a route with a lower metric takes precedence; remove it or raise its metric',
  );
}

function nextHopOf({ via, device }: Route): string {
  return via === undefined ? `dev ${device}` : `via ${via} dev ${device}`;
}
