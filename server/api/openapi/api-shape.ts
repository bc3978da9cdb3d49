import type { inferProcedureInput, inferProcedureOutput } from '@trpc/server';
import type { MonitorResult } from '@/common/monitoring/monitor-view';
import type { AppRouter } from '../app-router';

type Area = keyof AppRouter['_def']['record'];

/** The input and output types of each procedure, for the API generators. */
export type ApiShape = {
  [Name in Area]: {
    [Verb in keyof AppRouter['_def']['record'][Name]]: {
      input: inferProcedureInput<AppRouter['_def']['record'][Name][Verb]>;
      output: inferProcedureOutput<AppRouter['_def']['record'][Name][Verb]>;
    };
  };
};

/** @public Types that a released client exported, although no response names them any more. */
export interface ReleasedTypes {
  monitorResult: MonitorResult;
}
