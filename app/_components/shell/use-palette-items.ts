'use client';
import { useRouter } from 'next/navigation';
import { settingsPagesOf } from '@/app/(dashboard)/settings/_components/settings-pages';
import type { Role } from '@/common/admin/user';
import { findAll } from '@/common/base/fuzzy';
import { labAction, paletteActions } from './palette-actions';
import { arrange } from './palette-groups';
import type { PaletteItem } from './palette-item';
import { ADMIN_PLACES, OTHER_PLACES, PLACES } from './sections';
import { useNodePages } from './use-node-pages';
import { usePaletteHits } from './use-palette-hits';

/** Palette items: server results for a non-empty query, pages and actions. */
export function usePaletteItems(query: string, role: Role): readonly PaletteItem[] {
  const router = useRouter();
  const go = (href: string) => router.push(href);
  const asked = query.trim();
  const hits = usePaletteHits(asked, go);
  const nodePages = useNodePages(asked, go);
  const pages = pagesOf(role).map(
    ({ href, label, icon, keywords }): PaletteItem => ({
      key: href,
      group: 'Pages',
      icon,
      label,
      keywords,
      run: () => go(href),
    }),
  );
  return arrange(
    [
      ...labAction(asked, go),
      ...hits,
      ...nodePages,
      ...findAll(pages, query),
      ...findAll(paletteActions(role, go), query),
    ],
    query,
  );
}

function pagesOf(role: Role) {
  const settings = settingsPagesOf(role);
  const restricted = role === 'admin' ? ADMIN_PLACES : [];
  return [...PLACES, ...OTHER_PLACES, ...restricted].flatMap((place) => {
    if (place.href !== '/settings') return [{ keywords: '', ...place }];
    return settings.map(({ href, label, keywords }) => ({
      ...place,
      href,
      keywords,
      label: `Settings, ${label.startsWith('API') ? label : label.toLowerCase()}`,
    }));
  });
}
