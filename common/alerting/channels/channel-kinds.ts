import type { ChannelKind, ChannelKindName } from './channel-kind';
import { discord } from './kinds/discord';
import { exec } from './kinds/exec';
import { gotify } from './kinds/gotify';
import { mail } from './kinds/mail';
import { matrix } from './kinds/matrix';
import { ntfy } from './kinds/ntfy';
import { pagerduty } from './kinds/pagerduty';
import { pushover } from './kinds/pushover';
import { slack } from './kinds/slack';
import { teams } from './kinds/teams';
import { telegram } from './kinds/telegram';
import { webhook } from './kinds/webhook';

/** All channel types, in form order. */
export const CHANNEL_KINDS: Readonly<Record<ChannelKindName, ChannelKind>> = {
  mail,
  slack,
  teams,
  discord,
  telegram,
  ntfy,
  pushover,
  pagerduty,
  webhook,
  gotify,
  matrix,
  exec,
};
