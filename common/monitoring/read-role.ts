import { z } from 'zod';
import {
  type DefinitionProblem,
  definitionProblem,
  expression,
  line,
  summary,
} from '@/common/base/definition-schema';
import { serviceName, writtenPort } from '@/common/base/pack-service';
import { type ProbeRequest, probeRequest } from '@/common/base/probe-requests';
import { createPath, pathText } from '@/common/expression/path';
import { ROLE_NEEDS_MAX } from './role';

/** A parsed role with uncompiled expressions. */
export interface RoleDefinition {
  readonly summary: string;
  /** Group set expression that selects its nodes; null for all nodes with the pack. */
  readonly group: string | null;
  /** An expression over `{{checks.<pack>.<name>.state}}`. */
  readonly healthyIf: string;
  /** Roles that it depends on: `db.main`. */
  readonly needs: readonly string[];
  /** Its name in DNS, instead of its ID. */
  readonly name?: string;
  readonly port?: number;
  /** The request that is safe on that port. */
  readonly probe?: ProbeRequest;
  /** It has no condition, and passes while something listens on its port. */
  readonly needsListener?: boolean;
}

export type ReadRole = RoleDefinition | { readonly problem: DefinitionProblem };

/** A role file's content, as returned by the pack loader. */
export interface RoleDocument {
  readonly document: unknown;
  /** `service` for an original-format check with a derived role. */
  readonly root: string | undefined;
  readonly pack: string;
  readonly name: string;
}

const ROLE_ID = /^[a-z][a-z0-9-]*\.[a-z0-9][\w/.-]*$/;
const roleId = z.string().max(200).regex(ROLE_ID, 'expected a role with its pack, such as db.main');

export const ownRole = z.strictObject({
  summary,
  group: line.max(1_024).optional(),
  name: serviceName.exactOptional(),
  port: writtenPort.exactOptional(),
  probe: probeRequest.exactOptional(),
  healthy_if: expression.optional(),
  /** Accepts a single value instead of a list. */
  needs: z.preprocess(
    (value = []) => (typeof value === 'string' ? [value] : value),
    z.array(roleId).max(ROLE_NEEDS_MAX),
  ),
});

const group = z.object({ if_group: line.max(1_024).optional(), display_name: line.optional() });
const originalService = group.extend({ check: group.optional() });

/** Parses a role file or an original-format service. */
export function readRole(file: RoleDocument): ReadRole {
  if (file.root === 'service') return fromService(file);
  const read = ownRole.safeParse(file.document);
  if (!read.success) return { problem: definitionProblem(read.error, 'a role', file.document) };
  const { group = '*', healthy_if: healthyIf, ...rest } = read.data;
  const role = { ...rest, group: group === '*' ? null : group };
  if (rest.probe !== undefined && rest.port === undefined)
    return { problem: { path: ['probe'], message: 'probe: add the port to send it to' } };
  if (healthyIf !== undefined) return { ...role, healthyIf };
  if (rest.port !== undefined) return { ...role, healthyIf: 'True', needsListener: true };
  const message = 'healthy_if: expected a condition, or a port that the service listens on';
  return { problem: { path: ['healthy_if'], message } };
}

/** The role's health follows the embedded check. */
function fromService({ document, pack, name }: RoleDocument): ReadRole {
  const read = originalService.safeParse(document);
  if (!read.success) return { problem: definitionProblem(read.error, 'a service', document) };
  const { check = {}, ...service } = read.data;
  const members = check.if_group ?? service.if_group ?? '*';
  const state = pathText(createPath('checks', [pack, name, 'state']));
  return {
    summary: check.display_name ?? service.display_name ?? name,
    group: members === '*' ? null : members,
    healthyIf: `{{${state}}} == 'ok'`,
    needs: [],
  };
}
