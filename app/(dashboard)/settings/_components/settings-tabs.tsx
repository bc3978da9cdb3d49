import { PageTabs } from '@/app/_components/ui/page-tabs';
import type { Role } from '@/common/admin/user';
import { settingsPagesOf } from './settings-pages';

/** The settings that a role has a use for. */
export function SettingsTabs({ role }: { role: Role }) {
  return <PageTabs label="Settings" tabs={settingsPagesOf(role)} />;
}
