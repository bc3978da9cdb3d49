// Standard names for request fields. They are translated here, because the stored and the wire
// formats keep the original names. If a request has both, the standard name wins.

import { z } from 'zod';
import { alertMatcher, MATCHER_NODES_MAX } from '@/common/alerting/alert-matcher';
import { incidentQuery } from '@/common/alerting/alert-query';
import { alertRoute, channelTermsInput } from '@/common/alerting/alert-route';
import { channelEdit, channelTest } from '@/common/alerting/channel';
import { routeEdit, routeRequest } from '@/common/alerting/route-view';
import { silenceEdit } from '@/common/alerting/silence';
import { duration } from '@/common/base/definition-schema';
import { matcherNodeRef } from '@/common/base/node-ref';

export const matcherInput = alertMatcher.extend({
  nodeIds: z.array(matcherNodeRef).max(MATCHER_NODES_MAX).default([]),
});

export const routeInput = routeEdit
  .extend({
    matcher: matcherInput,
    continue: z.boolean().optional().describe('Continue matching later routes. Overrides goesOn.'),
    groupWaitMs: alertRoute.shape.gatherMs
      .unwrap()
      .optional()
      .describe('How long to wait for related alerts before notifying. Overrides gatherMs.'),
  })
  .transform(({ continue: continues, groupWaitMs, ...route }) => ({
    ...route,
    goesOn: continues ?? route.goesOn,
    gatherMs: groupWaitMs ?? route.gatherMs,
  }));

export const routePreviewInput = routeRequest.extend({ route: routeInput.optional() });
export const channelInput = channelEdit.extend({ terms: channelTermsInput });
export const channelTestInput = channelTest.extend({ terms: channelTermsInput });

export const incidentQueryInput = incidentQuery
  .extend({ statuses: incidentQuery.shape.standings.unwrap().optional() })
  .transform(({ statuses, ...query }) => ({ ...query, standings: statuses ?? query.standings }));

export const silenceInput = silenceEdit
  .extend({
    matcher: matcherInput,
    startsMs: silenceEdit.shape.startsMs.optional().describe('Default: now.'),
    durationMs: silenceEdit.shape.durationMs.optional(),
    duration: duration(60_000)
      .pipe(silenceEdit.shape.durationMs)
      .optional()
      .describe('Such as 2h. Overrides durationMs.'),
    expiresOnRecovery: z.boolean().optional().describe('End the silence when its alerts resolve.'),
  })
  .refine((silence) => (silence.duration ?? silence.durationMs) !== undefined, {
    path: ['duration'],
    message: 'expected a duration such as 2h, or durationMs',
  })
  .transform(({ expiresOnRecovery, duration: typedMs, ...silence }) => ({
    ...silence,
    durationMs: typedMs ?? silence.durationMs ?? 0,
    endsWhenWell: expiresOnRecovery ?? silence.endsWhenWell,
  }));
