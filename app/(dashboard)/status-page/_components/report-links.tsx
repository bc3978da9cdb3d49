import { ButtonLink } from '@/app/_components/ui/button';

export function ReportLinks() {
  return (
    <>
      <ButtonLink href="/status-page" prefetch={false}>
        Status page
      </ButtonLink>
      <ButtonLink href="/reports/availability" prefetch={false}>
        Availability
      </ButtonLink>
    </>
  );
}
