'use client';
import dynamic from 'next/dynamic';

/** The card is folded, so its script loads when it is opened. */
export const ParentsCard = dynamic(
  () => import('@/app/_components/parents/parents-card').then((module) => module.ParentsCard),
  { ssr: false },
);
