import type { MetadataBroadcast, SuspectBroadcast } from '@/agent/cluster/gossip/broadcast';
import { createMetadata } from '@/agent/cluster/gossip/metadata';
import type { MemberMetadata, SuspicionReport } from '@/common/fleet/member';
import { factsOf } from './small-zone';
import { memberId, TestKeys } from './test-keys';

/** The metadata broadcast of the named member. */
export function cardNews(name: string, metadata: Partial<MemberMetadata> = {}): MetadataBroadcast {
  const keys = new TestKeys(name);
  const facts = factsOf(name, `10.0.0.${name}:6768`);
  const said = { ...createMetadata(facts, keys.id, 0, 1_000), ...metadata };
  const unsigned = { kind: 'alive', metadata: said, lineage: keys.lineage } as const;
  return { ...unsigned, signature: keys.sign(unsigned) };
}

export function accusedNews(
  reporter: string,
  subject: string,
  failure: SuspicionReport['failure'] = 'no-answer',
  incarnation = 0,
): SuspectBroadcast {
  const report = {
    subject: memberId(subject),
    incarnation,
    accuser: memberId(reporter),
    atMs: 0,
    failure,
    helpers: [],
  };
  const unsigned = { kind: 'accused', report } as const;
  return { ...unsigned, signature: new TestKeys(reporter).sign(unsigned) };
}
