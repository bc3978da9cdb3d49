import type { ReactElement } from 'react';
import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { GeneratorList } from '../_components/files/generator-list';

export const metadata = { title: 'Generated files' };

export default async function GeneratedFilesPage(): Promise<ReactElement> {
  await requireUser('/cluster/files');
  return <GeneratorList first={await (await serverApi()).compliance.generators()} />;
}
