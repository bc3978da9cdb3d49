import { expect, test } from 'vitest';
import { lostPackets } from '@/agent/collectors/listener/lost-packets';
import { hostWith } from '../../../support/recorded-host';

const UDP = `   sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode ref pointer drops
  375: 0100007F:1FBD 00000000:0000 07 00000000:00000000 00:00000000 00000000     0        0 60437 2 00000000b2fd0a64 1203
  377: 00000000:0044 00000000:0000 07 00000000:00000000 00:00000000 00000000     0        0 14070 2 00000000a9f0c1aa 5
`;

test("reads the kernel's dropped packet count for a given port", () => {
  const host = hostWith({ '/proc/net/udp': UDP });
  expect(lostPackets(host, 8_125)).toBe(1_203);
  expect(lostPackets(host, 9_999)).toBeUndefined();
  expect(lostPackets(hostWith({}), 8_125)).toBeUndefined();
});
