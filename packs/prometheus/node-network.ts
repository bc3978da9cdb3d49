/** Interface, protocol and socket metrics under node_exporter's names. Source: proc_net(5). */
import type { Host } from '@/agent/collectors/host';
import { perHost } from '../linux/per-host';
import { readPageSize } from '../linux/processes/page-size';
import { type Add, rowsOf } from './node-rows';

const BYTES_PER_MEGABIT = 125_000;

const INTERFACE_COLUMNS = [
  ...'bytes packets errs drop fifo frame compressed multicast'
    .split(' ')
    .map((name) => `receive_${name}`),
  ...'bytes packets errs drop fifo colls carrier compressed'
    .split(' ')
    .map((name) => `transmit_${name}`),
];

/** The kernel has hundreds of protocol counters. These are the ones that dashboards use. */
const PROTOCOL_FIELDS = new Set(
  `Forwarding InOctets OutOctets InMsgs OutMsgs InErrors InErrs ActiveOpens PassiveOpens CurrEstab
  InSegs OutSegs OutRsts RetransSegs ListenDrops ListenOverflows SyncookiesFailed SyncookiesRecv
  SyncookiesSent TCPSynRetrans TCPTimeouts TCPOFOQueue TCPRcvQDrop MaxConn InDatagrams OutDatagrams
  NoPorts RcvbufErrors SndbufErrors`.split(/\s+/),
);

const SOFTNET_COLUMNS = ['processed', 'dropped', 'times_squeezed'];

const memory = perHost<{ pageSizeBytes?: number }>(() => ({}));

export function addNetwork(host: Host, add: Add): void {
  for (const read of [addInterfaces, addProtocols, addSockets, addSoftnet]) read(host, add);
}

function addInterfaces(host: Host, add: Add): void {
  for (const [device = '', ...values] of rowsOf(host, '/proc/net/dev', /[\s:]+/).slice(2)) {
    for (const [index, name] of INTERFACE_COLUMNS.entries())
      add(`network_${name}_total`, values[index], { device });
    const read = (file: string) => host.tryText(`/sys/class/net/${device}/${file}`)?.trim();
    add('network_up', Number(read('operstate') === 'up'), { device });
    add('network_mtu_bytes', read('mtu'), { device });
    add('network_carrier', read('carrier'), { device });
    // Virtual interfaces report -1.
    const megabits = Number(read('speed'));
    if (megabits > 0) add('network_speed_bytes', megabits * BYTES_PER_MEGABIT, { device });
  }
}

/** Each protocol has a line of names followed by a line of values. */
function addProtocols(host: Host, add: Add): void {
  for (const file of ['snmp', 'netstat']) {
    const rows = rowsOf(host, `/proc/net/${file}`, /[\s:]+/);
    for (const [line, names] of rows.entries()) {
      for (const [column, name] of names.entries()) {
        if (PROTOCOL_FIELDS.has(name)) add(`netstat_${names[0]}_${name}`, rows[line + 1]?.[column]);
      }
    }
  }
}

function addSockets(host: Host, add: Add): void {
  const known = memory(host);
  known.pageSizeBytes ??= readPageSize(host);
  for (const [protocol, ...pairs] of rowsOf(host, '/proc/net/sockstat', /[\s:]+/)) {
    for (let index = 0; index < pairs.length; index += 2) {
      const [name, value] = [`sockstat_${protocol}_${pairs[index]}`, Number(pairs[index + 1])];
      add(name, value);
      if (pairs[index] === 'mem') add(`${name}_bytes`, value * known.pageSizeBytes);
    }
  }
}

function addSoftnet(host: Host, add: Add): void {
  for (const [cpu, values] of rowsOf(host, '/proc/net/softnet_stat').entries()) {
    for (const [index, name] of SOFTNET_COLUMNS.entries())
      add(`softnet_${name}_total`, `0x${values[index]}`, { cpu: String(cpu) });
  }
}
