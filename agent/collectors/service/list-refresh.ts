/** Holds the output of the agent's daily refresh of the package lists. */
export const REFRESH_JOB_DIRECTORY = '/run/opsbro-refresh';

/** Holds the error of the last refresh by OpsBro, if it failed. */
export const REFRESH_ERROR_FILE = '/run/opsbro-refresh-error';

/** Written when every repository has responded to a refresh by OpsBro. */
export const REFRESH_SUCCESS_FILE = '/run/opsbro-refresh-success';
