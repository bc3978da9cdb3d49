import { createMemberRecorder } from '@/server/fleet/membership/member-event-store';
import type { DocumentStore } from '@/server/fleet/nodes/document-store';
import type { CollectorStore } from '@/server/monitoring/collectors/collector-store';
import type { Lifecycle } from '@/server/platform/jobs/lifecycle';
import type { TimelineStore } from '@/server/platform/timeline/timeline-store';
import { type AgentSessionsDeps, createAgentSessions } from './agent-sessions';
import { type CommitReportsDeps, commitReports } from './commit-reports';
import { createCommitter } from './committer';
import { createMonitoringWriter } from './monitoring-writer';
import { createReportWriter } from './report-writer';

export interface IngestModuleDeps
  extends Omit<AgentSessionsDeps, 'committer'>,
    Omit<CommitReportsDeps, 'writer'> {
  readonly lifecycle: Lifecycle;
  readonly collectors: CollectorStore;
  readonly entries: TimelineStore;
  readonly documents: DocumentStore;
}

/** Creates the ingest pipeline. */
export function openIngestModule(deps: IngestModuleDeps) {
  const { database, clock, collectors, entries } = deps;
  const writeMonitoring = createMonitoringWriter(deps);
  const recordMembers = createMemberRecorder(entries);
  const writer = createReportWriter({ collectors, entries, writeMonitoring, recordMembers });
  const committer = createCommitter({
    commit: (batch) => commitReports({ ...deps, writer }, batch),
    health: () => database.health(),
    clock,
  });
  const sessions = createAgentSessions({ ...deps, committer });
  deps.lifecycle.onStop(() => {
    sessions.stop();
    committer.stop();
  });
  return { committer, sessions };
}
