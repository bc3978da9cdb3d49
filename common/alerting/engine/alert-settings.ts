import type { MessageSource } from '../alert-message';
import type { AlertRoute, ChannelTerms } from '../alert-route';
import type { Silence } from '../silence';

/** What a channel takes, by its terms and its kind. */
export interface DeliveryTerms extends ChannelTerms {
  /** Each incident, however many come at once, see `ChannelKind`. */
  readonly hearsAll?: boolean;
  /** Also that somebody has taken one, or given it back. */
  readonly hearsAcks?: boolean;
}

/** Alert configuration and the fleet data that the engine needs. */
export interface AlertSettings {
  /** Routes in evaluation order. */
  readonly routes: readonly AlertRoute[];
  /** By channel ID. Other channels are not notified. */
  readonly channels: Readonly<Record<string, DeliveryTerms>>;
  /** Disabled channels, which receive pending recoveries when re-enabled. */
  readonly pausedChannelIds?: readonly string[];
  /** Those that are over may be left out. */
  readonly silences: readonly Silence[];
  readonly source: MessageSource;
  readonly fleet: AlertFleet;
}

/** A role that needs others, or that others need, as some nodes have it. */
export interface FleetRole {
  /** `web.shop` */
  readonly id: string;
  readonly needs: readonly string[];
  readonly nodeIds: readonly string[];
  /** Those that its health looks at there: `http.probe`. */
  readonly checks: readonly string[];
}

export interface AlertFleet {
  /** Those that are let in. */
  readonly nodes: number;
  /** By the name of a zone: the nodes through which alone its other nodes report. Zones without may be left out. */
  readonly relays: Readonly<Record<string, readonly string[]>>;
  readonly roles: readonly FleetRole[];
}
