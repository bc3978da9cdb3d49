'use client';

import { Globe, Megaphone } from 'lucide-react';
import { parseAsStringLiteral, useQueryState } from 'nuqs';
import { Button } from '@/app/_components/ui/button';
import { PageHeader } from '@/app/_components/ui/page-header';
import { useMayEdit } from '@/app/_lib/role';
import type { IncidentNote } from '@/common/monitoring/incident-note';
import type { StatusPageSettings } from '@/common/monitoring/status-page';
import { IncidentDialog } from './incident-dialog';
import { IncidentNotes } from './incident-notes';
import { ShareCard } from './share-card';
import { StatusPageDialog } from './status-page-dialog';

interface StatusPageViewProps {
  readonly settings: StatusPageSettings;
  readonly notes: readonly IncidentNote[];
  readonly origin: string;
  readonly mayPublish: boolean;
}

export function StatusPageView({ settings, notes, origin, mayPublish }: StatusPageViewProps) {
  const { isEnabled, components } = settings;
  const mayEdit = useMayEdit();
  const [form, setForm] = useQueryState('form', parseAsStringLiteral(['settings', 'incident']));
  const close = () => void setForm(null);
  return (
    <>
      <PageHeader
        title="Status page"
        trail={[{ href: '/monitors', label: 'Monitors' }]}
        note={
          isEnabled ? (
            <>
              Public at{' '}
              <a href="/status" className="text-accent underline">
                /status
              </a>
            </>
          ) : (
            `Not published. ${mayPublish ? 'Select Edit page to' : 'An admin can'} publish it.`
          )
        }
        actions={
          <>
            {mayPublish && (
              <Button icon={Globe} onClick={() => void setForm('settings')}>
                Edit page
              </Button>
            )}
            {mayEdit && (
              <Button variant="primary" icon={Megaphone} onClick={() => void setForm('incident')}>
                Post incident
              </Button>
            )}
          </>
        }
      />
      <IncidentNotes notes={notes} components={components} />
      {isEnabled && <ShareCard components={components} origin={origin} />}
      {mayPublish && form === 'settings' && <StatusPageDialog first={settings} onClose={close} />}
      {mayEdit && form === 'incident' && <IncidentDialog components={components} onClose={close} />}
    </>
  );
}
