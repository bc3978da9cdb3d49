'use client';
import { type ReactElement, useState } from 'react';
import { Pagination } from '@/app/_components/ui/pagination';

/** @returns the rows of the current page, and its controls */
export function usePage<Row>(rows: readonly Row[], size = 50): [readonly Row[], ReactElement] {
  const [wanted, setIndex] = useState(0);
  const pages = Math.max(1, Math.ceil(rows.length / size));
  const index = Math.min(wanted, pages - 1);
  return [
    rows.slice(index * size, (index + 1) * size),
    <Pagination key="pages" index={index} pages={pages} onPage={setIndex} />,
  ];
}
