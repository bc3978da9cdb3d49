import Link from 'next/link';
import type { ReactNode } from 'react';
import { clipped } from '@/common/base/text';
import type { TimelineEntry } from '@/common/fleet/timeline';

interface EventTextProps {
  readonly event: TimelineEntry;
  readonly lengthMax?: number;
}

/** An event's sentence, in which the name of its node is a link. */
export function EventText({ event, lengthMax = Infinity }: EventTextProps): ReactNode {
  const { nodeId, nodeName, sentence } = event;
  const text = clipped(sentence, lengthMax);
  if (nodeName === null) return text;
  // A path or a title may contain the name too.
  const located = text.indexOf(` on ${nodeName}`);
  const at = located < 0 ? text.indexOf(nodeName) : located + ' on '.length;
  if (at < 0) return text;
  return (
    <>
      {text.slice(0, at)}
      <Link
        href={`/nodes/${nodeId}`}
        prefetch={false}
        className="font-medium text-ink hover:underline"
      >
        {nodeName}
      </Link>
      {text.slice(at + nodeName.length)}
    </>
  );
}
