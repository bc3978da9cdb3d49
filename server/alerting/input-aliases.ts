// Standard names for request fields. They are translated here, because the stored and the wire
// formats keep the original names. If a request has both, the standard name wins.

import { z } from 'zod';
import { incidentQuery } from '@/common/alerting/alert-query';
import { alertRoute, channelTermsInput } from '@/common/alerting/alert-route';
import { channelEdit, channelTest } from '@/common/alerting/channel';
import { routeEdit, routeRequest } from '@/common/alerting/route-view';
import { silenceEdit } from '@/common/alerting/silence';

export const routeInput = routeEdit
  .extend({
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
    expiresOnRecovery: z.boolean().optional().describe('End the silence when its alerts resolve.'),
  })
  .transform(({ expiresOnRecovery, ...silence }) => ({
    ...silence,
    endsWhenWell: expiresOnRecovery ?? silence.endsWhenWell,
  }));
