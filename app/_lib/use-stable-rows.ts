'use client';
import { useState } from 'react';

interface Steadied<Row> {
  readonly rows: readonly Row[];
  readonly idOf: (row: Row) => string;
  /** Keeps the row order while the pointer is over the list. */
  readonly held: boolean;
  /** Query key. Changing it resets the order. */
  readonly of: string;
}

/** Keeps the row order while held, and appends new rows. */
export function useStableRows<Row>({ rows, idOf, held, of }: Steadied<Row>): readonly Row[] {
  const [steady, setSteady] = useState<{ of: string; ids: readonly string[] }>();
  if (!held) {
    if (steady !== undefined) setSteady(undefined);
    return rows;
  }
  if (steady?.of !== of) {
    setSteady({ of, ids: rows.map(idOf) });
    return rows;
  }
  return inPlace(rows, steady.ids, idOf);
}

function inPlace<Row>(
  rows: readonly Row[],
  ids: readonly string[],
  idOf: (row: Row) => string,
): readonly Row[] {
  const place = new Map(ids.map((id, index) => [id, index]));
  const placeOf = (row: Row) => place.get(idOf(row)) ?? ids.length;
  return [...rows].sort((a, b) => placeOf(a) - placeOf(b));
}
