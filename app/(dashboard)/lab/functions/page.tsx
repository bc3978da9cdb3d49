import { FunctionDoc } from '@/app/_components/function-doc';
import { Card } from '@/app/_components/ui/card';
import { Disclosure } from '@/app/_components/ui/disclosure';
import { PageHeader } from '@/app/_components/ui/page-header';
import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { formatPlural } from '@/common/base/format';
import { FUNCTION_GROUPS } from '@/common/expression/define-function';
import {
  type FunctionDoc as Doc,
  describeFunctions,
  FUNCTIONS,
} from '@/common/expression/function-table';

export const metadata = { title: 'Expression functions' };

interface FunctionsPageProps {
  readonly searchParams: Promise<{ readonly node?: string | string[] }>;
}

/**
 * Built-in functions and those from a node's packs, as listed by `opsbro evaluator list --details`.
 */
export default async function FunctionsPage({ searchParams }: FunctionsPageProps) {
  await requireUser('/lab/functions');
  const { node } = await searchParams;
  const added = typeof node === 'string' ? await functionsOfPacks(node) : undefined;
  const all = [...describeFunctions(FUNCTIONS), ...(added ?? [])];
  return (
    <>
      <PageHeader
        title="Expression functions"
        trail={[{ href: '/lab', label: 'Lab' }]}
        note={`${formatPlural(all.length, 'function')}; ${noteOf(node, added)}`}
      />
      {FUNCTION_GROUPS.map((group) => {
        const functions = all.filter((one) => one.group === group);
        if (functions.length === 0) return null;
        return (
          <Card key={group} flush title={group} note={formatPlural(functions.length, 'function')}>
            <ul className="grid gap-x-4 px-4 py-2 sm:grid-cols-2 lg:grid-cols-4">
              {functions.map((doc) => (
                <li
                  key={doc.name}
                  id={doc.name}
                  className="min-w-0 scroll-mt-16 has-open:col-span-full has-open:pb-3"
                >
                  <Disclosure summary={doc.name}>
                    <FunctionDoc doc={doc} />
                  </Disclosure>
                </li>
              ))}
            </ul>
          </Card>
        );
      })}
    </>
  );
}

/** @returns `undefined` if the node is offline or runs an older version */
async function functionsOfPacks(nodeId: string): Promise<readonly Doc[] | undefined> {
  const api = await serverApi();
  return api.lab.functions({ nodeId }).catch(() => undefined);
}

function noteOf(node: string | string[] | undefined, added: readonly Doc[] | undefined): string {
  if (added !== undefined) return `${added.length} from packs on the selected node.`;
  const where = 'run “opsbro evaluator list” on the node to list them.';
  return node === undefined
    ? `packs can add more: ${where}`
    : `the node’s pack functions are unavailable: ${where}`;
}
