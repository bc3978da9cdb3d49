'use client';

import { Maximize } from 'lucide-react';
import { memo } from 'react';
import { useSummary } from '@/app/_components/problem-summary';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { useConnectionLost } from '@/app/_lib/use-connection-lost';
import { byHealth } from '@/common/base/health';
import type { ComplianceOverview } from '@/common/compliance/compliance-view';
import type { Overview } from '@/common/fleet/node';
import { useKiosk } from '../../dashboards/_components/use-kiosk';
import { FleetNumbers } from '../fleet-numbers';
import { FleetTiles } from '../fleet-tiles';
import { moodOf } from '../health-status';
import { AttentionList } from '../needs-attention';
import { TRIANGLE_BOX, trianglesOf } from './triangles';

const MOODS = {
  ok: {
    face: '\\o/',
    headline: 'All good, bro.',
    fills: ['fill-chart-6', 'fill-ok', 'fill-chart-1', 'fill-chart-3'],
  },
  handled: {
    face: '(o_o)',
    headline: 'Nothing new, bro.',
    fills: ['fill-chart-8', 'fill-chart-1', 'fill-chart-8', 'fill-pending'],
  },
  warning: {
    face: '(o_O)',
    headline: 'Heads up, bro.',
    fills: ['fill-chart-3', 'fill-chart-5', 'fill-chart-2', 'fill-chart-7'],
  },
  critical: {
    face: '(>_<)',
    headline: 'Bro, we need you.',
    fills: ['fill-chart-2', 'fill-critical', 'fill-chart-5', 'fill-chart-3'],
  },
  unknown: {
    face: '(-_-)',
    headline: 'No live data.',
    fills: ['fill-chart-8', 'fill-stale', 'fill-chart-8', 'fill-pending'],
  },
} as const;

const TILES_MAX = 24;
const PROBLEMS_MAX = 5;

interface BroWallProps {
  readonly fleet: Overview;
  readonly compliance: ComplianceOverview;
}

/** The playful display mode: the fleet's mood at a glance, for a wall screen. */
export function BroWall({ fleet: { nodes, attention }, compliance }: BroWallProps) {
  const counted = Object.values(useSummary().sections).flat();
  const mood = moodOf([...nodes.map(({ health }) => health), ...attention, ...counted]);
  const { face, headline, fills } = MOODS[useConnectionLost() ? 'unknown' : mood];
  const openKiosk = useKiosk();
  const worst = nodes.toSorted((a, b) => byHealth(a.health, b.health)).slice(0, TILES_MAX);
  return (
    <section
      aria-label="Bro display"
      className="relative isolate flex flex-1 flex-col gap-5 overflow-hidden rounded-lg p-4 sm:p-8 kiosk:min-h-[calc(100dvh-2.5rem)]"
    >
      <Background seed={nodes[0]?.name ?? 'opsbro'} fills={fills} />
      <div className="flex flex-wrap items-start justify-between gap-4">
        <h2 className="flex flex-wrap items-center gap-x-5 rounded-lg bg-surface px-6 py-4 text-[clamp(1.5rem,4vw,3.5rem)] leading-tight font-medium shadow-raised">
          <span aria-hidden className="font-mono text-accent">
            {face}
          </span>
          {headline}
        </h2>
        <Button icon={Maximize} onClick={openKiosk} className="kiosk:hidden">
          Full screen
        </Button>
      </div>
      <div className="rounded-lg shadow-raised">
        <FleetNumbers compliance={compliance} />
      </div>
      {attention.length > 0 && (
        <Card flush title="Needs attention">
          <AttentionList label="Problems" items={attention} shownAtFirst={PROBLEMS_MAX} />
        </Card>
      )}
      <div className="[&_a]:bg-surface [&_a]:shadow-raised">
        <FleetTiles nodes={worst} />
      </div>
    </section>
  );
}

const Background = memo(function Background({
  seed,
  fills,
}: {
  seed: string;
  fills: readonly string[];
}) {
  return (
    <svg
      aria-hidden="true"
      viewBox={`0 0 ${TRIANGLE_BOX.width} ${TRIANGLE_BOX.height}`}
      preserveAspectRatio="xMidYMid slice"
      className="absolute inset-0 -z-10 size-full"
    >
      {trianglesOf(seed).map(({ points, shade, opacity }) => (
        <polygon
          key={points}
          points={points}
          opacity={opacity}
          className={fills[Math.floor(shade * fills.length)]}
        />
      ))}
    </svg>
  );
});
