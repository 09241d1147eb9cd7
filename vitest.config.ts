// A test file's name says when it runs. See "Tests" in docs/internals/contributing.md.
import {fileURLToPath} from 'node:url'
import {defineConfig} from 'vitest/config'
import {cpusAllowed} from './src/base/io/node/cpus-allowed.ts'

const named = (suffix: string): string[] => [`test/**/*${suffix}.test.{ts,tsx}`]

export default defineConfig({
  test: {
    globalSetup: ['test/helpers/no-left-overs.ts'],
    maxWorkers: Math.ceil(cpusAllowed()),
    slowTestThreshold: 5_000,
    // The files of CI share workers, which then load each module once. A file that replaces modules cannot share one.
    projects: [
      {name: 'quick', include: named(''), exclude: named('.{mocks,e2e,brokers,long}'), isolate: false},
      {name: 'quick-mocks', include: named('.mocks')},
      {name: 'e2e', include: named('.e2e'), exclude: named('.mocks.e2e'), isolate: false},
      {name: 'e2e-mocks', include: named('.mocks.e2e')},
      // Starting a broker takes several times as long on a busy machine.
      {name: 'brokers', include: named('.brokers'), testTimeout: 900_000},
      {name: 'long', include: named('.long'), maxConcurrency: 3},
    ].map(project => ({
      resolve: {alias: {'chronik/lab': fileURLToPath(new URL('src/library/lab.ts', import.meta.url))}},
      test: {
        testTimeout: 180_000,
        ...project,
        // Expected screens show times of day.
        env: {TZ: 'UTC'},
        pool: 'forks',
        // Without it, a run of one file spends most of its time compiling the source again.
        experimental: {fsModuleCache: true},
        setupFiles: [
          'test/helpers/clean-up.ts',
          'test/helpers/passed-before.ts',
          ...(project.isolate === false
            ? ['test/helpers/no-mocks.ts', 'test/helpers/forget-fake-time.ts', 'test/helpers/called-as-chronik.ts']
            : []),
        ],
        hookTimeout: 120_000,
        disableConsoleIntercept: true,
      },
    })),
  },
})
