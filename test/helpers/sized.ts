import {expect} from 'vitest'

interface Sizes<T> {
  /** In `npm test` and `.ci/run`. Omit it in a test that only the long tier runs. */
  ci?: T
  /** In `npm run test:long`. */
  long: T
  /** In `npm run test:long -- --large`, which has no time budget. */
  large?: T
}

/** Chooses a test's size, such as a number of seeds or a list of cases, by the variable CHRONIK_TEST_SIZE. */
export function sized<T>({ci, long, large}: Sizes<T>): T {
  const {testPath} = expect.getState()
  if (ci !== undefined && !testPath?.includes('.also-long.'))
    throw new Error(`The long tier would not run ${testPath} at its larger size: add .also-long to the file's name.`)
  const size = process.env.CHRONIK_TEST_SIZE ?? 'ci'
  if (size === 'ci') return ci ?? long
  if (size === 'long') return long
  if (size === 'large') return large ?? long
  throw new Error(`CHRONIK_TEST_SIZE must be ci, long or large, not "${size}".`)
}

/**
 * For a table of slow cases. `npm run test:long` runs every third, from a start that changes with the commit, unless
 * it has `--all-cases` or `--large`. Any other run has all of them.
 */
export function sampled<T>(cases: readonly T[]): readonly T[] {
  const sample = process.env.CHRONIK_TEST_SAMPLE
  return sample ? cases.filter((_, at) => at % 3 === Number(sample) % cases.length) : cases
}
