import type { MessageSource } from '../alert-message';
import type { AlertRoute, ChannelTerms } from '../alert-route';
import type { Silence } from '../silence';

/** Delivery rules from a channel's settings and type. */
export interface DeliveryTerms extends ChannelTerms {
  /** Receives every incident, regardless of batch size; see `ChannelKind`. */
  readonly receivesAllIncidents?: boolean;
  /** Also receives acknowledgements and their removal. */
  readonly receivesAcknowledgements?: boolean;
  /** Repeats a critical alert until it is stopped; see `ChannelKind`. */
  readonly rings?: boolean;
  /** Receives recoveries, but must not notify people of them. */
  readonly mutesRecovery?: boolean;
}

/** Alert configuration and the fleet data that the engine needs. */
export interface AlertSettings {
  /** Routes in evaluation order. */
  readonly routes: readonly AlertRoute[];
  /** By channel ID. Other channels are not notified. */
  readonly channels: Readonly<Record<string, DeliveryTerms>>;
  /** Disabled channels, which receive pending recoveries when re-enabled. */
  readonly pausedChannelIds?: readonly string[];
  /** Expired silences may be omitted. */
  readonly silences: readonly Silence[];
  readonly source: MessageSource;
  readonly fleet: AlertFleet;
  readonly covered?: CoveredAlert;
}

/** A problem whose fault another sender has already notified, such as the server's own full disk. */
export interface CoveredAlert {
  /** The key of its condition. */
  readonly key: string;
  /** The channels that know the fault. Others are notified as usual. */
  readonly channelIds: readonly string[];
  /** Default: for as long as this setting is present. */
  readonly untilMs?: number;
}

/** A role involved in dependencies, as defined on a set of nodes. */
export interface FleetRole {
  /** `web.shop` */
  readonly id: string;
  readonly needs: readonly string[];
  readonly nodeIds: readonly string[];
  /** Checks that determine its health on those nodes: `http.probe`. */
  readonly checks: readonly string[];
}

/** A node or monitor that is reached through its parents. */
export interface ChildLink {
  /** The key of its condition. */
  readonly key: string;
  readonly name: string;
  /** The keys of at least one parent. */
  readonly parents: readonly string[];
}

export interface AlertFleet {
  /** Number of admitted nodes. */
  readonly nodes: number;
  /**
   * By zone name: the relays that its other nodes depend on to report. Zones without relays may be
   * omitted.
   */
  readonly relays: Readonly<Record<string, readonly string[]>>;
  readonly roles: readonly FleetRole[];
  /** Only the server applies parents. */
  readonly children?: readonly ChildLink[];
}
