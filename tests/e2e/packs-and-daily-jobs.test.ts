// Covers: app/(dashboard)/packs, server/packs, agent/packs, app/(dashboard)/cluster/services
// Covers: app/(dashboard)/checks, server/monitoring/checks
// Covers: app/status, app/(dashboard)/monitors, app/(dashboard)/status-page
// Covers: app/(dashboard)/reports, app/(dashboard)/checks, app/(dashboard)/nodes
// Covers: app/(dashboard)/compliance, server/history
// Covers: app/_components/editor, agent/preview, public/schemas
import { describe } from 'vitest';
import { createAdmin } from './support/first-admin';
import { launch } from './support/launched';
import { setUpSite } from './support/site';

setUpSite(launch, createAdmin);

// This part comes first, because it counts revisions from 1.
describe('deployed packs', () => import('./parts/pushed-packs'));
describe('daily jobs', () => import('./parts/daily-jobs'));
describe('new service', () => import('./parts/new-service'));
describe('pack editor', () => import('./parts/pack-editor'));
describe('audits', () => import('./parts/audits'));
