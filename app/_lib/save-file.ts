'use client';
import { BYTE_ORDER_MARK, forSpreadsheet } from '@/common/base/csv';

/** Downloads text as a file. */
export function saveFile(name: string, text: string, type = 'text/plain'): void {
  const isUnmarked = type === 'text/csv' && !text.startsWith(BYTE_ORDER_MARK);
  const content = isUnmarked ? forSpreadsheet(text) : text;
  const address = URL.createObjectURL(new Blob([content], { type: `${type};charset=utf-8` }));
  const link = document.createElement('a');
  link.href = address;
  link.download = name;
  link.click();
  URL.revokeObjectURL(address);
}
