import type { serverApi } from '@/app/_lib/server-api';
import { type ComplianceOverview, NO_RULES } from '@/common/compliance/compliance-view';
import type { Overview } from '@/common/fleet/node';
import type { OverviewQuery } from '@/common/fleet/node-query';
import type { TimelineEntry } from '@/common/fleet/timeline';
import { OVERVIEW_EVENTS } from './overview-topics';
import { type ChannelProgress, channelProgress } from './setup-steps';

const EVENTS_SHOWN = 20;

const NOT_IN_USE = { counts: NO_RULES, days: [], rows: [], files: [], isInUse: false };

interface OverviewData {
  readonly overview: Overview;
  readonly events: readonly TimelineEntry[];
  readonly compliance: ComplianceOverview;
  readonly channel: ChannelProgress;
}

/** Reads what the server renders, and skips the compliance counter and the checklist if it hides them. */
export async function loadOverview(
  api: Awaited<ReturnType<typeof serverApi>>,
  query: OverviewQuery,
  hasChecklist: boolean,
): Promise<OverviewData> {
  const [overview, events, compliance, channels] = await Promise.all([
    api.nodes.overview(query),
    api.timeline.list({ limit: EVENTS_SHOWN, ...OVERVIEW_EVENTS }),
    api.compliance
      .isInUse()
      .then((isInUse) => (isInUse ? api.compliance.overview({ rulesOnly: true }) : NOT_IN_USE)),
    hasChecklist ? api.channels.list() : [],
  ]);
  return { overview, events, compliance, channel: channelProgress(channels) };
}
