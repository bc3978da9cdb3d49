import ipaddr from 'ipaddr.js';
import { defineFunction } from '../define-function';
import { OperationError } from '../errors';
import { Missing } from '../values';

export const NETWORK_FUNCTIONS = [
  defineFunction({
    name: 'ip_is_in_range',
    group: 'network',
    summary: 'Whether an IPv4 or IPv6 address is in a CIDR range.',
    parameters: [
      { name: 'ip', kind: 'text', help: 'The address.' },
      { name: 'range', kind: 'text', help: 'For example 192.168.0.0/24.' },
    ],
    returns: 'True or False',
    examples: [
      ["ip_is_in_range('192.168.0.7', '192.168.0.0/24')", 'True'],
      ["ip_is_in_range('10.0.0.1', '192.168.0.0/24')", 'False'],
    ],
    run({ ip, range }) {
      if (!ipaddr.isValid(ip))
        throw new OperationError(`ip must be an IP address, found ${ip.slice(0, 60)}.`);
      const address = ipaddr.process(ip);
      const [base, bits] = rangeOf(range);
      return address.kind() === base.kind() && address.match(base, bits);
    },
  }),
  defineFunction({
    name: 'check_tcp',
    group: 'network',
    summary: 'Whether a port accepts TCP connections.',
    parameters: [
      { name: 'host', kind: 'text', help: 'A host name or IP address.' },
      { name: 'port', kind: 'integer', help: 'From 1 to 65535.' },
      { name: 'timeout', kind: 'number', default: 10, help: 'Seconds, at most 30.' },
    ],
    returns: 'True or False',
    examples: [["check_tcp('localhost', 1, timeout=2)", 'False']],
    needs: 'host',
    timeoutMs: ({ timeout }) => Math.min(30, Math.max(0.1, timeout)) * 1_000 + 500,
    ask({ host: name, port, timeout }, host, { signal }) {
      if (port < 1 || port > 65_535)
        throw new OperationError(`port must be from 1 to 65535, found ${port}.`);
      const timeoutMs = Math.min(30, Math.max(0.1, timeout)) * 1_000;
      return host.connects({ host: name, port, timeoutMs }, signal);
    },
  }),
  defineFunction({
    name: 'host_to_ip',
    group: 'network',
    summary: 'Resolves a host name to its first IP address.',
    parameters: [{ name: 'hname', kind: 'text', help: 'The host name.' }],
    returns: 'a string; missing if the name does not resolve',
    examples: [["host_to_ip('127.0.0.1')", "'127.0.0.1'"]],
    needs: 'host',
    async ask({ hname }, host, { signal }) {
      return (await host.addressOf(hname, signal)) ?? new Missing(`cannot resolve ${hname}`);
    },
  }),
  defineFunction({
    name: 'ip_to_host',
    group: 'network',
    summary: 'Resolves an IP address to a host name.',
    parameters: [{ name: 'ip', kind: 'text', help: 'The address.' }],
    returns: 'a string; missing if the reverse lookup fails',
    examples: [["is_missing(ip_to_host('192.0.2.1'))", 'True']],
    needs: 'host',
    async ask({ ip }, host, { signal }) {
      if (!ipaddr.isValid(ip))
        throw new OperationError(`ip must be an IP address, found ${ip.slice(0, 60)}.`);
      return (await host.nameOf(ip, signal)) ?? new Missing(`reverse lookup failed for ${ip}`);
    },
  }),
];

function rangeOf(range: string) {
  try {
    return range.includes('/')
      ? ipaddr.parseCIDR(range)
      : ([ipaddr.process(range), ipaddr.process(range).kind() === 'ipv4' ? 32 : 128] as const);
  } catch {
    throw new OperationError(
      `range must be a CIDR range such as 192.168.0.0/24, found ${range.slice(0, 60)}.`,
    );
  }
}
