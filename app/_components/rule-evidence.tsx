import { differenceSentence } from '@/common/compliance/difference-sentence';
import type { ReportedRule } from '@/common/compliance/reported-rules';

/** Expected and actual values, and why the difference was not remediated. */
export function Evidence({
  differences,
  reason,
  state,
}: Pick<ReportedRule, 'differences' | 'reason' | 'state'>) {
  if (differences.length === 0 && reason === '')
    return <span className="text-ink-3">{state === 'compliant' ? 'compliant' : 'none'}</span>;
  return (
    <div className="flex flex-col gap-1.5 [overflow-wrap:anywhere]">
      {differences.map((difference) => {
        const { what, expected, found } = difference;
        const sentence = differenceSentence(difference);
        if (sentence !== undefined) return <p key={what}>{sentence}</p>;
        return (
          <dl key={what} className="grid grid-cols-[auto_1fr] gap-x-2">
            <dt className="col-span-2 text-ink-2">{what}</dt>
            <dt className="text-small leading-5 text-ink-3">expected</dt>
            <dd className="font-mono">{expected}</dd>
            <dt className="text-small leading-5 text-ink-3">found</dt>
            <dd className="font-mono text-critical">{found}</dd>
          </dl>
        );
      })}
      {reason !== '' && <p className="text-ink-2">{reason}</p>}
    </div>
  );
}
