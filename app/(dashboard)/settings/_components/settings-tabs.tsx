import { PageTabs } from '@/app/_components/ui/page-tabs';
import type { Role } from '@/common/admin/user';
import { settingsPagesOf } from './settings-pages';

/** The settings tabs available to a role. */
export function SettingsTabs({ role }: { role: Role }) {
  return <PageTabs label="Settings" tabs={settingsPagesOf(role)} />;
}
