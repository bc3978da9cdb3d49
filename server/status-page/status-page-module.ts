import type { Lifecycle } from '@/server/platform/jobs/lifecycle';
import { expireNotes } from './incident-note-store';
import { createReportService, type ReportService } from './reports/report-service';
import {
  createStatusPageService,
  type StatusPageService,
  type StatusPageServiceDeps,
} from './status-page-service';

export interface StatusPageServices {
  readonly reports: ReportService;
  readonly statusPage: StatusPageService;
}

/** The public status page and availability reports. */
export function openStatusPageModule(
  deps: StatusPageServiceDeps & { readonly lifecycle: Lifecycle },
): StatusPageServices {
  deps.lifecycle.onExpire('incident notes', (nowMs) => expireNotes(deps.database, nowMs));
  return { reports: createReportService(deps), statusPage: createStatusPageService(deps) };
}
