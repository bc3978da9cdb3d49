import { Compass } from 'lucide-react';
import { ButtonLink } from '../_components/ui/button';
import { EmptyState } from '../_components/ui/empty-state';

export default function NotFound() {
  return (
    <>
      <h1 className="text-title font-medium tracking-tight">Page not found</h1>
      <div className="rounded-lg border border-line bg-surface">
        <EmptyState
          icon={Compass}
          title="This page does not exist"
          action={<ButtonLink href="/nodes">See all nodes</ButtonLink>}
        >
          It may have been removed, or the URL may be wrong. Try the search at the top of the page.
        </EmptyState>
      </div>
    </>
  );
}
