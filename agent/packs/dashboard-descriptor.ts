import { AppError } from '@/common/base/errors';
import type { DashboardDescriptor } from '@/common/metrics/dashboard';
import { readDashboard } from '@/common/metrics/read-dashboard';
import type { DefinitionFile, PackFileValidator } from './pack-tree';
import { errorOf } from './with-location';

/**
 * A dashboard's definition, for reporting.
 * @throws {AppError} INVALID with the file, line and cause
 */
export function dashboardDescriptorOf(file: DefinitionFile): DashboardDescriptor {
  const definition = readDashboard(file);
  if ('problem' in definition) {
    const { path, message } = definition.problem;
    throw new AppError('INVALID', `${file.at(path)}: ${message}`);
  }
  const { pack, name, level, path } = file;
  return { id: `${pack}.${name}`, name, pack, level, path, ...definition };
}

/** The pack loader's validator for dashboard files. */
export const validateDashboard: PackFileValidator = (file) =>
  errorOf(() => dashboardDescriptorOf(file));
