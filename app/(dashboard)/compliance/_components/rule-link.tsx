import Link from 'next/link';

interface RuleLinkProps {
  readonly rules: string;
  readonly rule: string;
  readonly title: string | undefined;
  readonly className?: string;
}

/** Links to a rule's fleet-wide page. */
export function RuleLink({ rules, rule, title, className = '' }: RuleLinkProps) {
  return (
    <Link
      href={`/compliance/${encodeURIComponent(rules)}/${encodeURIComponent(rule)}`}
      prefetch={false}
      className={`hover:underline [overflow-wrap:anywhere] ${className}`}
    >
      {title ?? rule}
    </Link>
  );
}
