import {readdirSync, statSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {STORED_RUNS} from './stored-runs.ts'

it('the stored runs take less than 10 MB together', () => {
  const files = readdirSync(STORED_RUNS, {recursive: true, encoding: 'utf8'}).map(name =>
    statSync(join(STORED_RUNS, name)),
  )
  expect(files.reduce((sum, file) => sum + (file.isFile() ? file.size : 0), 0)).toBeLessThan(10_000_000)
})
