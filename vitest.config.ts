import {readdirSync, readFileSync} from 'node:fs'
import {fileURLToPath} from 'node:url'
import picomatch from 'picomatch'
import {defineConfig} from 'vitest/config'
import {PARTS} from './scripts/testing/long-parts.mjs'
import {cpusAllowed} from './src/base/io/node/cpus-allowed.ts'

const LONG = Object.values(PARTS).flatMap(part => part.files ?? [])
const BROKERS = ['test/brokers/*.test.ts']
const E2E = ['test/{commands,e2e}/**/*.test.ts']
/** These keep no global state and leave no timers, so they can share a worker with the simulator. */
const PURE = [
  'test/{client,crash,formats,fuzz,inspect,judge}/**/*.test.ts',
  'test/embedded/{sim,raft,wal,broker,plants}/**/*.test.ts',
]
/** Too slow for `npm test`, so they run after the end-to-end tests, where they also keep both workers busy to the end. */
const INTEGRATION = [
  // Simulated clusters
  'test/embedded/sim/{at-rest,drills,faults,members,reassign,regressions,size,snapshots,starved,topics,transactions}.test.ts',
  'test/{app/behaviours,crash/screen}.test.ts',
  // Recorded and generated corpora
  'test/{conformance/images,embedded/wal/rules,engines/recorded-damage,replica-logs/formats}.test.ts',
  'test/engines/{kafka/disk/recorded,rabbitmq/disk/verify}.test.ts',
  'test/{cli/wal-left-out,remedies/advice,remedies/situations}.test.ts',
  // Real processes and servers
  'test/{file-systems,crash/tracer,crash/subjects/programs,io/node/undo-journal,programs}/**/*.test.ts',
  'test/{supervisor/faults,supervisor/processes,workload}/*.test.ts',
  'test/{cli/wal-unsupported,engines/attached,engines/chronik-server,library/cluster,runner}.test.ts',
]
const NOT_QUICK = [...E2E, ...INTEGRATION, ...BROKERS, ...LONG]
/** Any other file shares its worker too, unless it replaces modules, timers or the environment. */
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
      {name: 'pure', include: PURE, exclude: NOT_QUICK, isolate: false, restoreMocks: true},
      {
        name: 'shared',
        include: ['test/**/*.test.{ts,tsx}'],
        exclude: [...PURE, ...ISOLATED, ...NOT_QUICK],
        isolate: false,
        restoreMocks: true,
      },
      {name: 'isolated', include: ISOLATED, exclude: [...PURE, ...NOT_QUICK]},
      {name: 'e2e', include: [...E2E, ...ISOLATED.filter(file => picomatch.isMatch(file, INTEGRATION))], exclude: LONG},
      {name: 'integration', include: INTEGRATION, exclude: [...ISOLATED, ...LONG], isolate: false, restoreMocks: true},
      // Starting a broker takes several times as long on a busy machine.
      {name: 'brokers', include: BROKERS, testTimeout: 900_000},
      {name: 'long', include: LONG, maxConcurrency: 3},
    ].map(project => ({
      resolve: {alias: {'chronik/lab': fileURLToPath(new URL('src/lab/entry.ts', import.meta.url))}},
      test: {
        testTimeout: 180_000,
        ...project,
        // Expected screens show times of day.
        env: {TZ: 'UTC'},
        pool: 'forks',
        hookTimeout: 120_000,
        disableConsoleIntercept: true,
        tags: [{name: 'long', description: 'Runs in `npm run test:long`, not with the rest of its file.'}],
      },
    })),
  },
})
