import { requireUser } from '@/app/_lib/current-user';
import { InventoryView } from './_components/inventory-view';

export const metadata = { title: 'Inventory' };

export default async function InventoryPage() {
  const user = await requireUser('/nodes/inventory');
  return <InventoryView isAdmin={user.role === 'admin'} />;
}
