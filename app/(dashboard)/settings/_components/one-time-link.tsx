'use client';
import { CodeLine } from '@/app/_components/ui/code-line';
import { useNow } from '@/app/_lib/now';
import type { OneTimeLink as Link } from '@/common/admin/account';
import { formatExact, formatSeconds } from '@/common/base/format';

interface OneTimeLinkProps {
  readonly link: Link;
  /** Describes the link's recipient and purpose. */
  readonly children: string;
}

/** A single-use link, shown only once. */
export function OneTimeLink({ link, children }: OneTimeLinkProps) {
  const left = useNow((nowMs) => {
    const seconds = Math.max(0, link.expiresMs - nowMs) / 1_000;
    const step = seconds < 3_600 ? 60 : 3_600;
    return formatSeconds(Math.floor(seconds / step) * step);
  });
  return (
    <div className="flex flex-col gap-3">
      <p className="text-ink-2">{children}</p>
      <CodeLine wrapped text={link.link} copyLabel="Copy link" />
      <p className="text-small text-ink-3" title={formatExact(link.expiresMs)}>
        This link works once, expires in {left} and will not be shown again. Anyone who has it can
        use it, so share it securely.
      </p>
    </div>
  );
}
