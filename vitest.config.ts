import {fileURLToPath} from 'node:url'
import {defineConfig} from 'vitest/config'
import {PARTS} from './scripts/testing/long-parts.mjs'
import {cpusAllowed} from './src/io/node/cpus-allowed.ts'

const LONG = Object.values(PARTS).flatMap(part => part.files ?? [])
const E2E = ['test/e2e/**/*.test.ts']
/** These keep no global state, so they can share a worker's loaded and optimised modules. */
const PURE = [
  'test/{client,crash,formats,fuzz,inspect,judge}/**/*.test.ts',
  'test/embedded/{sim,raft,wal,broker,plants}/**/*.test.ts',
]

export default defineConfig({
  test: {
    globalSetup: ['test/helpers/no-left-overs.ts'],
    maxWorkers: Math.ceil(cpusAllowed()),
    slowTestThreshold: 5_000,
    projects: [
      {name: 'pure', include: PURE, exclude: LONG, isolate: false, restoreMocks: true},
      {name: 'isolated', include: ['test/**/*.test.{ts,tsx}'], exclude: [...PURE, ...E2E, ...LONG]},
      {name: 'e2e', include: E2E, exclude: LONG},
      {name: 'long', include: LONG, setupFiles: ['test/helpers/shard.ts']},
    ].map(project => ({
      resolve: {alias: {'chronik/lab': fileURLToPath(new URL('src/lab/entry.ts', import.meta.url))}},
      test: {
        ...project,
        pool: 'forks',
        testTimeout: 180_000,
        hookTimeout: 120_000,
        disableConsoleIntercept: true,
        tags: [
          {name: 'long', description: 'Runs in `npm run test:long -- --part variants`, not with the rest of its file.'},
          {name: 'kafka-smoke', description: 'The suite that .ci/run runs on Apache Kafka.'},
        ],
      },
    })),
  },
})
