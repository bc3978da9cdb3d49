'use client';

import { useState } from 'react';
import { Card } from '@/app/_components/ui/card';
import { CodeLine } from '@/app/_components/ui/code-line';
import { SelectField } from '@/app/_components/ui/select-field';
import { BADGE_PATH, FEED_PATH } from '@/common/monitoring/public-status';
import type { StatusComponent } from '@/common/monitoring/status-page';

const BADGES = [
  { value: 'status', label: 'Current status' },
  { value: 'uptime', label: 'Uptime over 90 days' },
];

export function ShareCard({
  components,
  origin,
}: {
  components: readonly StatusComponent[];
  origin: string;
}) {
  const [chosen, setChosen] = useState('');
  const [show, setShow] = useState('status');
  const labels = [...new Set(components.map(({ label }) => label))];
  const service = labels.includes(chosen) ? chosen : '';
  const path = `${BADGE_PATH}?${new URLSearchParams({ ...(service !== '' && { service }), show })}`;
  const urlOf = (relative: string): string => new URL(relative, origin).href;
  return (
    <Card title="Feed and badges">
      <div className="flex max-w-3xl flex-col gap-3">
        <h3 className="font-medium">Atom feed</h3>
        <CodeLine wrapped text={urlOf(FEED_PATH)} copyLabel="Copy the feed URL" />
        <div className="grid gap-3 sm:grid-cols-2">
          <SelectField
            label="Badge for"
            value={service}
            onChange={setChosen}
            options={['', ...labels].map((value) => ({ value, label: value || 'All services' }))}
          />
          <SelectField label="Badge shows" value={show} onChange={setShow} options={BADGES} />
        </div>
        {/* biome-ignore lint/performance/noImgElement: an SVG of unknown width needs no optimisation */}
        <img src={path} alt="Badge preview" className="h-5 self-start" />
        <CodeLine
          wrapped
          text={`[![${show}](${urlOf(path)})](${urlOf('/status')})`}
          copyLabel="Copy the badge as Markdown"
        />
      </div>
    </Card>
  );
}
