import Link from 'next/link';
import { Card } from '@/app/_components/ui/card';
import { formatPlural } from '@/common/base/format';
import type { RoleDefinition } from '@/common/monitoring/role-view';

/** The role's health condition, listing each variant if nodes differ. */
export function RoleDefinitions({ definitions }: { definitions: readonly RoleDefinition[] }) {
  return (
    <Card
      flush
      title="Health condition"
      note={definitions.length > 1 && `${definitions.length} variants across nodes`}
    >
      <ul className="divide-y divide-line">
        {definitions.map((definition) => (
          <li
            key={`${definition.level} ${definition.path} ${definition.healthyIf} ${definition.group}`}
            className="flex flex-col gap-2 px-4 py-3"
          >
            <Definition definition={definition} />
          </li>
        ))}
      </ul>
    </Card>
  );
}

function Definition({ definition }: { definition: RoleDefinition }) {
  const { pack, group, healthyIf, needs, nodeCount, isDetected } = definition;
  return (
    <>
      <p className="flex flex-wrap items-center gap-2 text-ink-2">
        On {formatPlural(nodeCount, 'node')}, it is healthy if:
      </p>
      <pre className="overflow-x-auto rounded-md border border-line bg-canvas px-3 py-2 font-mono text-small whitespace-pre-wrap [overflow-wrap:anywhere]">
        {healthyIf}
      </pre>
      {needs.length > 0 && <Needs needs={needs} />}
      <p className="text-small text-ink-3 [overflow-wrap:anywhere]">
        Applies to{' '}
        {group === '' ? (
          `every node ${isDetected ? 'where it is detected' : 'that has its pack'}`
        ) : (
          <Link
            href={`/nodes?group=${encodeURIComponent(group)}`}
            className="font-mono hover:underline"
          >
            {group}
          </Link>
        )}
        . Defined in the pack{' '}
        <Link href={`/packs/${encodeURIComponent(pack)}`} className="font-mono hover:underline">
          {pack}
        </Link>
        .
      </p>
    </>
  );
}

/** Problems in these dependencies inhibit this role's alerts. */
function Needs({ needs }: { needs: readonly string[] }) {
  return (
    <p className="flex flex-wrap gap-x-2 text-ink-2">
      depends on
      {needs.map((role) => (
        <Link
          key={role}
          href={`/cluster/services/${encodeURIComponent(role)}`}
          className="font-mono hover:underline [overflow-wrap:anywhere]"
        >
          {role}
        </Link>
      ))}
    </p>
  );
}
