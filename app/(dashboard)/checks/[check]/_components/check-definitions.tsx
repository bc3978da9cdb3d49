import Link from 'next/link';
import { Badge } from '@/app/_components/ui/badge';
import { Disclosure } from '@/app/_components/ui/disclosure';
import { formatPlural } from '@/common/base/format';
import type { CheckDefinitionView, CheckDetail } from '@/common/monitoring/check-view';
import { definitionLines } from './prepare-definition';

/** The check's definition, file and level. Lists each variant with its node count. */
export function CheckDefinitions({ detail }: { readonly detail: CheckDetail }) {
  const { definitions } = detail;
  return (
    <Disclosure
      summary="Definition"
      className="rounded-lg border border-line bg-surface px-4 py-1.5"
    >
      {definitions.length === 0 && (
        <p className="pb-2 text-ink-2">No node has reported a definition for this check.</p>
      )}
      {definitions.map((definition) => (
        <Definition
          key={`${definition.card.level} ${definition.card.path} ${definition.nodes}`}
          definition={definition}
          isOnly={definitions.length === 1}
        />
      ))}
    </Disclosure>
  );
}

interface DefinitionProps {
  readonly definition: CheckDefinitionView;
  readonly isOnly: boolean;
}

function Definition({ definition: { card, nodes }, isOnly }: DefinitionProps) {
  return (
    <section className="border-line py-3 not-first:border-t">
      <p className="mb-2 flex flex-wrap items-center gap-2 text-small text-ink-3">
        <Link href={`/packs/${card.pack}`} prefetch={false} className="text-accent underline">
          Pack {card.pack} and its parameters
        </Link>
        <Badge title="Pack levels, each overriding the previous: core (built in), global, zone, local">
          pack level: {card.level}
        </Badge>
        {!isOnly && <span>{formatPlural(nodes, 'node')}</span>}
        <code className="font-mono [overflow-wrap:anywhere]">{card.path}</code>
      </p>
      {card.hides.map(({ level, path }) => (
        <p key={path} className="mb-2 text-small text-ink-3">
          overrides level {level} <code className="font-mono [overflow-wrap:anywhere]">{path}</code>
        </p>
      ))}
      <dl className="grid grid-cols-[max-content_minmax(0,1fr)] gap-x-3 gap-y-1 font-mono text-small max-sm:grid-cols-1">
        {definitionLines(card).map(({ key, value }) => (
          <div key={key} className="contents">
            <dt className="text-ink-3">{key}:</dt>
            <dd className="whitespace-pre-wrap text-ink [overflow-wrap:anywhere] max-sm:mb-1">
              {value}
            </dd>
          </div>
        ))}
      </dl>
    </section>
  );
}
