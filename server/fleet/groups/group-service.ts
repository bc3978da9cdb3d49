import { z } from 'zod';
import type { Clock } from '@/common/base/clock';
import type { Json } from '@/common/base/json';
import { machineText } from '@/common/base/machine-text';
import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import { type DetectorExplanation, detectorDescriptor } from '@/common/monitoring/detection';
import type {
  GroupList,
  GroupName,
  GroupPage,
  GroupSetCount,
} from '@/common/monitoring/group-view';
import { readExplanation } from '@/common/monitoring/reported-explanation';
import type { Database } from '@/server/db/database';
import type { Bus } from '@/server/platform/live/bus';
import { changedNodes } from '@/server/platform/live/changed-nodes';
import { parseResponse } from '@/server/platform/requests/parse-response';
import type { RequestNode } from '@/server/platform/requests/request-service';
import type { TimelineStore } from '@/server/platform/timeline/timeline-store';
import { detectorsOf } from './group-detector-queries';
import type { GroupStore } from './group-store';

const answered = z.object({
  card: detectorDescriptor,
  condition: z.unknown(),
  groups: z
    .array(
      z.object({
        text: machineText(1_024),
        gives: z.array(machineText(1_024)).max(64),
        problem: machineText(2_048),
      }),
    )
    .max(64),
});

/** @returns the detector explanation in an agent's response; undefined if malformed */
function readDetectorExplanation(answer: Json): DetectorExplanation | undefined {
  const { data } = answered.safeParse(answer);
  const condition = readExplanation(data?.condition);
  return data === undefined || condition === undefined ? undefined : { ...data, condition };
}

export interface GroupServiceDeps {
  readonly database: Database;
  readonly groups: GroupStore;
  readonly entries: Pick<TimelineStore, 'ofGroup'>;
  readonly ask: RequestNode;
  readonly bus: Bus;
  readonly clock: Clock;
}

const CHANGES_SHOWN = 30;

/** Groups, their members and the reasons for membership. */
export function createGroupService(deps: GroupServiceDeps) {
  const { database, groups, entries, ask } = deps;
  return {
    list: (): Promise<GroupList> => groups.list(),

    names: (): Promise<GroupName[]> => groups.names(),

    /** An empty group is still returned, because it may have a history. */
    async get(name: string, page: number): Promise<GroupPage> {
      const [counts, members, detectors, changes] = await Promise.all([
        groups.counts(name),
        groups.members(name, page),
        detectorsOf(database, name),
        entries.ofGroup(name, CHANGES_SHOWN),
      ]);
      return { name, ...counts, members, detectors, changes };
    },

    /** @throws {AppError} INVALID with the position in the expression */
    count: async (expression: string): Promise<GroupSetCount> =>
      groups.count(readGroupSet(expression)),

    /** The nodes whose groups, detectors or roles changed. */
    watch: changedNodes(deps, 'groups'),

    /**
     * Evaluates a detector on its node and explains the result.
     * @throws {AppError} if the node request fails
     */
    async explain(nodeId: string, detector: string): Promise<DetectorExplanation> {
      const answer = await ask(nodeId, { ask: 'explain-detector', detector });
      return parseResponse(answer, readDetectorExplanation);
    },
  };
}
