'use client';
import Link from 'next/link';
import { FunctionDoc } from '@/app/_components/function-doc';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import type { FunctionDoc as Doc } from '@/common/expression/function-table';
import { clearLabHistory, type LabHistoryEntry, useLabHistory } from './lab-history';

const SAMPLES: readonly LabHistoryEntry[] = [
  { expression: '{{collector.memory.phys_used}} > 90', pack: '' },
  { expression: '{{collector.system.os.name}} == "linux"', pack: '' },
  { expression: '{{collector.loadaverage.load5}} / {{collector.system.cpu_count}}', pack: '' },
  { expression: 'max({{collector.diskusage.*.pct_used}})', pack: '' },
  { expression: '"%.1f %%" % {{collector.memory.phys_used}}', pack: '' },
];

interface LabSideProps {
  /** Documentation of the function at the caret. */
  readonly doc: Doc | undefined;
  /** The node whose packs may add functions. */
  readonly nodeId: string;
  readonly onTry: (tried: LabHistoryEntry) => void;
}

/** Help for the function at the caret, history and examples. */
export function LabSide({ doc, nodeId, onTry }: LabSideProps) {
  const history = useLabHistory();
  return (
    <div className="flex min-w-0 flex-col gap-5">
      <Card
        title={doc === undefined ? 'Functions' : doc.name}
        actions={
          <Link
            href={`/lab/functions?node=${encodeURIComponent(nodeId)}`}
            className="text-small text-accent hover:underline"
          >
            All functions
          </Link>
        }
      >
        {doc === undefined ? (
          <p className="text-ink-2">
            Type <code className="font-mono">{'{{'}</code> for collector values and parameters, or a
            letter for functions. Tab accepts the first suggestion. Help for the function at the
            cursor appears here.
          </p>
        ) : (
          <FunctionDoc doc={doc} />
        )}
      </Card>
      {history.length > 0 && (
        <Card
          flush
          title="Recent expressions"
          note="in this browser"
          actions={
            <Button variant="quiet" onClick={clearLabHistory}>
              Clear
            </Button>
          }
        >
          <Tries tries={history} onTry={onTry} />
        </Card>
      )}
      <Card flush title="Examples">
        <Tries tries={SAMPLES} onTry={onTry} />
      </Card>
    </div>
  );
}

function Tries({
  tries,
  onTry,
}: {
  tries: readonly LabHistoryEntry[];
  onTry: LabSideProps['onTry'];
}) {
  return (
    <ul className="py-1.5">
      {tries.map((tried) => (
        <li key={`${tried.pack} ${tried.expression}`}>
          <button
            type="button"
            onClick={() => onTry(tried)}
            className="w-full px-4 py-1.5 text-left font-mono text-small text-ink-2 hover:bg-hover hover:text-ink max-md:py-2.5 [overflow-wrap:anywhere]"
          >
            {tried.expression}
            {tried.pack !== '' && <span className="font-sans text-ink-3"> · {tried.pack}</span>}
          </button>
        </li>
      ))}
    </ul>
  );
}
