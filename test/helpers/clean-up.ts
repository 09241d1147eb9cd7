// Vitest loads this module before each test file, so these hooks run after the file's own.
import {afterAll, afterEach, vi} from 'vitest'
import {removeTempDirs} from './temp-dir.ts'

// The options `unstubEnvs` and `restoreMocks` act only before the next test. The next file's set-up runs earlier.
afterEach(() => {
  vi.useRealTimers().unstubAllEnvs().unstubAllGlobals().restoreAllMocks()
})

afterAll(removeTempDirs)
