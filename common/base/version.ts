import project from '../../package.json' with { type: 'json' };

/** The package version. */
export const VERSION: string = project.version;
