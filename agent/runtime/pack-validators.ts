import { validateRules } from '@/agent/compliance/definitions/compiled-rules';
import { validateGenerator } from '@/agent/compliance/generators/compile-generator';
import { templateErrors } from '@/agent/compliance/generators/template-errors';
import { orderErrors } from '@/agent/compliance/planning/file-order';
import { validateCheck } from '@/agent/monitoring/checks/compiled-check';
import { validateDetector } from '@/agent/monitoring/detection/compiled-detector';
import { validateProfile } from '@/agent/monitoring/devices/compiled-profile';
import { validateRole } from '@/agent/monitoring/roles/compiled-role';
import { validateDashboard } from '@/agent/packs/dashboard-descriptor';
import type { MakeValidators } from '@/agent/packs/pack-store';

/** Definition validators by kind. */
export const packValidators: MakeValidators = (language) => ({
  checks: validateCheck(language),
  detectors: validateDetector(language),
  roles: validateRole(language),
  dashboards: validateDashboard,
  compliance: validateRules(language),
  generators: validateGenerator(language),
  devices: validateProfile(language),
  templates: (tree) => [...templateErrors(tree, language), ...orderErrors(tree.packs)],
});
