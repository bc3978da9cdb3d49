import { Button } from './button';

interface PaginationProps {
  /** 0-based. */
  readonly index: number;
  readonly pages: number;
  readonly onPage: (index: number) => void;
}

/** Hidden if there is only one page. */
export function Pagination({ index, pages, onPage }: PaginationProps) {
  if (pages <= 1 && index === 0) return null;
  return (
    <nav aria-label="Pages" className="flex items-center gap-2 text-ink-2">
      <Button disabled={index === 0} onClick={() => onPage(index - 1)}>
        Previous
      </Button>
      <span>
        page {index + 1} of {pages}
      </span>
      <Button disabled={index + 1 >= pages} onClick={() => onPage(index + 1)}>
        Next
      </Button>
    </nav>
  );
}
