/** The projects of vitest.config.ts that each stage of .ci/run runs. */
export const PROJECTS = {
  quick: ['shared', 'isolated'],
  brokers: ['brokers'],
  e2e: ['e2e'],
}
