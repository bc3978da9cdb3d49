import { isIPv6 } from 'node:net';
import { z } from 'zod';
import { COMPLIANT, defineRuleType } from '../definitions/define-rule-type';
import { present } from '../definitions/parameter-schemas';
import { type Route, readRoutes, shortAddress } from '../inspection/routes';
import type { Change } from '../planning/change';

const COMMAND_MS = 10_000;
const address = z.union([z.ipv4(), z.ipv6()]);

export const route = defineRuleType({
  name: 'route',
  summary: 'Manages an IP route. Reapplied on the first run after a reboot.',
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
  async inspect({ to, via, device, present }, { files }) {
    const [start = '', length = ''] = to.split('/');
    const target = `${shortAddress(start)}/${length}`;
    const found = (await readRoutes(files)).filter((each) => each.to === target);
    const isRight = (each: Route) =>
      (via === undefined || each.via === shortAddress(via)) &&
      (device === undefined || each.device === device);
    if (found.some(isRight) === present) return COMPLIANT;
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

function nextHopOf({ via, device }: Route): string {
  return via === undefined ? `dev ${device}` : `via ${via} dev ${device}`;
}
