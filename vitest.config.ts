import {readdirSync, readFileSync} from 'node:fs'
import {fileURLToPath} from 'node:url'
import {defineConfig} from 'vitest/config'
import {cpusAllowed} from './src/base/io/node/cpus-allowed.ts'

const LONG = ['test/**/*.long.test.ts']
const BROKERS = ['test/**/*.brokers.test.ts']
const E2E = ['test/**/*.e2e.test.ts']
const NOT_QUICK = [...E2E, ...BROKERS, ...LONG]
/** A quick file shares its worker too, unless it replaces modules, timers or the environment. */
const CHANGES_GLOBALS = /\bvi\.(mock|doMock|resetModules|stub|useFakeTimers|setSystemTime)|process\.env\.\w+ = /
const TESTS = fileURLToPath(new URL('test', import.meta.url))
const ISOLATED = readdirSync(TESTS, {recursive: true, encoding: 'utf8'})
  .filter(file => /\.test\.tsx?$/.test(file) && CHANGES_GLOBALS.test(readFileSync(`${TESTS}/${file}`, 'utf8')))
  .map(file => `test/${file}`)

export default defineConfig({
  test: {
    globalSetup: ['test/helpers/no-left-overs.ts'],
    maxWorkers: Math.ceil(cpusAllowed()),
    slowTestThreshold: 5_000,
    projects: [
      {
        name: 'shared',
        include: ['test/**/*.test.{ts,tsx}'],
        exclude: [...ISOLATED, ...NOT_QUICK],
        isolate: false,
      },
      {name: 'isolated', include: ISOLATED, exclude: [...NOT_QUICK]},
      {name: 'e2e', include: E2E},
      // Starting a broker takes several times as long on a busy machine.
      {name: 'brokers', include: BROKERS, testTimeout: 900_000},
      {name: 'long', include: LONG, maxConcurrency: 3},
    ].map(project => ({
      resolve: {alias: {'chronik/lab': fileURLToPath(new URL('src/library/lab.ts', import.meta.url))}},
      test: {
        testTimeout: 180_000,
        ...project,
        // Expected screens show times of day.
        env: {TZ: 'UTC'},
        pool: 'forks',
        setupFiles: ['test/helpers/clean-up.ts'],
        hookTimeout: 120_000,
        disableConsoleIntercept: true,
        tags: [{name: 'long', description: 'Runs in `npm run test:long`, not with the rest of its file.'}],
      },
    })),
  },
})
