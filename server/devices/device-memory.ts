import type { CheckLifecycle } from '@/common/monitoring/check-lifecycle';
import type { DeviceDetail, PortView } from '@/common/monitoring/devices/device';
import type { PortReading } from '@/common/monitoring/devices/device-reading';

/** What a poll needs from the previous one. It is stored, so it survives a change of agent or server. */
export interface DeviceMemory {
  readonly system: NonNullable<DeviceDetail['system']>;
  readonly profiles: readonly string[];
  readonly polled: PollTime;
  /** When the counters of the ports were read. */
  readonly counted: PollTime;
  /** When a restart was last observed. */
  readonly restartedMs: number | null;
  readonly ports: readonly TrackedPort[];
  readonly checks: readonly TrackedCheck[];
  readonly failures?: DeviceDetail['failures'];
  readonly omittedPorts?: number;
  /** Identifies the check and dashboard definitions that were last saved. */
  readonly documentsHash: string;
}

export interface PollTime {
  /** The server's clock. */
  readonly atMs: number;
  readonly uptimeSeconds: number | null;
}

export interface TrackedPort
  extends Omit<PortView, 'inPercent' | 'outPercent'>,
    Pick<PortReading, 'index' | 'bits' | 'counters' | 'changedSeconds'> {
  /** Null unless it is up. */
  readonly upSinceMs: number | null;
  /** It qualifies for watching, unless an operator decides otherwise. */
  readonly isSteady: boolean;
  /** The highest speed since it has been watched. */
  readonly expectedMbps: number | null;
  /** Consecutive polls with traffic far above its speed. It stays once the speed is disproved. */
  readonly fastPolls?: number;
  /** It was first listed by a poll that may have failed to read its proper name. */
  readonly isProvisional?: boolean;
}

export interface TrackedCheck {
  readonly id: string;
  readonly life: CheckLifecycle;
  readonly items: readonly { readonly name: string; readonly life: CheckLifecycle }[];
}
