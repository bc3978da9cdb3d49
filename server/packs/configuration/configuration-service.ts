import { AppError } from '@/common/base/errors';
import type { NodeConfiguration, PackDetail, PackRow } from '@/common/packs/configuration-view';
import type { Database } from '@/server/db/database';
import type { DocumentStore } from '@/server/fleet/nodes/document-store';
import { findDeploymentProblems } from '../status/node-status-queries';
import { findPackDetail, listPacks } from './pack-store';

export interface ConfigurationServiceDeps {
  readonly database: Database;
  readonly documents: DocumentStore;
}

/** Node configuration: packs, parameters, files and groups. */
export function createConfigurationService({ database, documents }: ConfigurationServiceDeps) {
  return {
    packs: (): Promise<PackRow[]> => listPacks(database),

    /** @throws {AppError} NOT_FOUND for a pack that no node has */
    async pack(name: string): Promise<PackDetail> {
      const found = await findPackDetail(database, name);
      if (found.forms.length > 0 || found.faults.length > 0) return found;
      throw new AppError('NOT_FOUND', `No node has reported pack ${name}.`);
    },

    async onNode(nodeId: string): Promise<NodeConfiguration> {
      const [packs, faults, groups, detectors, roles, reported] = await Promise.all([
        documents.list(nodeId, 'pack'),
        documents.find(nodeId, 'pack-faults', ''),
        documents.find(nodeId, 'groups', ''),
        documents.list(nodeId, 'detector'),
        documents.list(nodeId, 'role'),
        database.prisma.nodeDocument.aggregate({ where: { nodeId }, _max: { at: true } }),
      ]);
      const memberships = [...(groups?.memberships ?? [])];
      const problems = (await findDeploymentProblems(database)).filter(
        (each) => each.nodeId === nodeId,
      );
      return {
        packs,
        faults: faults?.faults ?? [],
        warnings: faults?.warnings ?? [],
        deploymentProblems: problems.map(({ text }) => text),
        memberships: memberships.sort((a, b) => a.group.localeCompare(b.group)),
        detectors,
        roles,
        toldMs: reported._max.at?.getTime() ?? null,
      };
    },
  };
}
