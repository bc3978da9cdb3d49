import type { ReportedChange } from '@/common/compliance/reported-plan';

interface PlannedChangeProps {
  readonly change: ReportedChange;
  /** Verb of the CLI command that shows private content on the node. */
  readonly verb: string;
}

/** A change with its diff. */
export function PlannedChange({ change: { text, diff, isPrivate }, verb }: PlannedChangeProps) {
  return (
    <div className="min-w-0">
      <p className="font-mono [overflow-wrap:anywhere]">{text}</p>
      {isPrivate && (
        <p className="text-small text-ink-3">
          The file is not world-readable. To see its content, run opsbro compliance {verb} on the
          node.
        </p>
      )}
      {diff !== '' && <Diff text={diff} />}
    </div>
  );
}

/** Marks changes with both signs and colour. */
function Diff({ text }: { readonly text: string }) {
  return (
    <pre className="mt-1.5 rounded-md bg-canvas px-3 py-2 font-mono text-small leading-5 whitespace-pre-wrap [overflow-wrap:anywhere]">
      {text.split('\n').map((line, at) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: lines have no stable ID
        <span key={at} className={`block ${COLOURS[line[0] ?? ''] ?? ''}`}>
          {line === '' ? ' ' : line}
        </span>
      ))}
    </pre>
  );
}

const COLOURS: Readonly<Record<string, string>> = {
  '+': 'text-ok',
  '-': 'text-critical',
  '@': 'text-ink-3',
};
