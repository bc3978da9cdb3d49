import { isDeepStrictEqual } from 'node:util';
import type { AlertMessage, MessageSource } from '@/common/alerting/alert-message';
import type { ChannelPreview, ChannelTest, ChannelTrial } from '@/common/alerting/channel';
import { withoutSecrets } from '@/common/alerting/channels/channel-settings';
import { previewMessage } from '@/common/alerting/channels/write-message';
import { fullNotification } from '@/common/alerting/engine/full-notification';
import type { Clock } from '@/common/base/clock';
import type { ChannelSender } from '@/common/node/delivery/channel-sender';
import { ownTimeZone } from '@/common/node/delivery/deliver';
import type { SecretCipher } from '@/server/access/secrets/secret-cipher';
import type { Sql } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Bus } from '@/server/platform/live/bus';
import type { TimelineStore } from '@/server/platform/timeline/timeline-store';
import { readAlertSettings } from '../alert-settings-store';
import { findHistoricalIncident } from '../incidents/historical-incident-queries';
import { withRelated } from '../incidents/related-changes';
import { recordDelivery } from './channel-store';
import { editedChannel, tryDecryptChannel } from './channel-values';
import { retryQueuedNow } from './delivery-store';
import type { PassedTests } from './passed-tests';
import { asTest, testMessage } from './test-message';

export interface ChannelTestDeps {
  readonly database: Sql;
  readonly entries: TimelineStore;
  readonly audit: AuditService;
  readonly bus: Pick<Bus, 'publish'>;
  readonly clock: Clock;
  readonly seal: SecretCipher;
  readonly courier: ChannelSender;
  readonly source: MessageSource;
}

/** Tests for unsaved channels. */
export function channelTests(deps: ChannelTestDeps, passed: PassedTests) {
  const { database, audit, bus, clock, seal, courier } = deps;
  return {
    /**
     * Sends a test with the form's settings.
     * @throws {AppError} NOT_FOUND for an unknown channel or alert; INVALID for bad settings
     */
    async test({ incidentId, ...edit }: ChannelTest, by: Actor): Promise<ChannelTrial> {
      const { settings, before } = await editedChannel(database, seal, edit);
      const message = await triedMessage(deps, incidentId, by);
      const target = { target: `channel:${edit.id ?? 'new'}`, targetName: edit.name };
      const after = withoutSecrets(settings);
      await audit.recordAlone({ by, action: 'channel.test', ...target, after });
      const startMs = clock.nowMs();
      const outcome = await courier({ id: edit.id ?? 'new', settings }, message);
      const isDelivered = outcome.is === 'delivered';
      if (isDelivered) passed.add(settings, clock.wallMs());
      const isAsSaved = before && isDeepStrictEqual(tryDecryptChannel(seal, before), settings);
      if (isDelivered && before !== undefined && (isAsSaved || before.trouble !== null)) {
        await recordDelivery(database, before.id, clock.wallMs());
        await retryQueuedNow(database, before.id, clock.wallMs());
        bus.publish({ kind: 'alerts', what: 'settings', id: before.id });
      }
      return { isDelivered, response: outcome.response, durationMs: clock.nowMs() - startMs };
    },

    /**
     * Renders the test message with the channel's templates.
     * @throws the same errors as `test`
     */
    async preview({ incidentId, ...edit }: ChannelTest, by: Actor): Promise<ChannelPreview> {
      const { settings } = await editedChannel(database, seal, edit);
      const message = await triedMessage(deps, incidentId, by);
      return previewMessage(settings, message, { timeZone: ownTimeZone() });
    },
  };
}

/** @param incidentId a real alert; undefined for a sample */
async function triedMessage(
  { database, entries, clock, source }: ChannelTestDeps,
  incidentId: string | undefined,
  by: Actor,
): Promise<AlertMessage> {
  const nowMs = clock.wallMs();
  if (incidentId === undefined) return testMessage(source, by.user.name, nowMs);
  const incident = await findHistoricalIncident(database, incidentId);
  const notification = fullNotification(
    incident,
    await readAlertSettings(database, source, nowMs),
    nowMs,
  );
  return asTest(
    await withRelated(notification, { database, entries }, () => incident),
    by.user.name,
  );
}
