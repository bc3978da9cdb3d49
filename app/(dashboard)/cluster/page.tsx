import { redirect } from 'next/navigation';

export default function ClusterPage(): never {
  redirect('/cluster/services');
}
