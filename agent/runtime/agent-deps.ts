import type { GossipSeams } from '@/agent/cluster/cluster';
import type { Host } from '@/agent/collectors/host';
import type { AgentConfig } from '@/agent/config/config';
import type { SampleStore } from '@/agent/metrics/sample-store';
import type { Draft, PackStore, Packs } from '@/agent/packs/pack-store';
import type { ProcessMeter } from '@/agent/platform/process-meter';
import type { Uplink } from '@/agent/uplink/uplink';
import type { Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import type { Random } from '@/common/base/random';
import type { ChannelSender } from '@/common/node/delivery/channel-sender';
import type { PackDraft } from '@/common/packs/pack-revision';
import type { CrashLog } from './crash-log';
import type { RebootLog } from './reboots/reboot-log';

/** Loads the packs with a draft applied, for a single use. */
export type WithDraft = <Found>(
  draft: PackDraft,
  use: (draft: Draft) => Promise<Found>,
) => Promise<Found>;

/** The agent's injected dependencies. */
export interface AgentDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly host: Host;
  readonly log: Log;
  readonly config: AgentConfig;
  /** The configuration file, which may not exist. */
  readonly configPath?: string | undefined;
  readonly version: string;
  readonly uplink: Uplink;
  readonly packs: Packs;
  readonly process: ProcessMeter;
  /** How earlier agents of this data directory ended. */
  readonly crashLog?: Pick<CrashLog, 'startNote' | 'recent'> | undefined;
  readonly rebootLog?: RebootLog | undefined;
  readonly gossip: GossipSeams;
  readonly courier: ChannelSender;
  /** The local sample store. Without one, samples are only reported. */
  readonly store?: SampleStore | undefined;
  /** Loads the packs with a draft applied. Set only if packs come from a server. */
  readonly withDraft?: WithDraft | undefined;
  /** Lets pack sync install packs. */
  readonly packStore?: PackStore | undefined;
  /** The directory of the enforcement allowlist. Default: `/etc/opsbro`. */
  readonly ownerDirectory?: string | undefined;
  /** The agent's environment, for `get_env`. */
  readonly variables: Readonly<Record<string, string | undefined>>;
}
