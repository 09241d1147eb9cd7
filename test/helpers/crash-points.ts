import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {verdictsOf} from '../../src/report/report.ts'
import type {StoredReport} from '../../src/report/stored-form.ts'
import {type Home, projectRoot} from './chronik.ts'
import {tempDir} from './temp-dir.ts'

export const STORE = ['--engine', join(projectRoot, 'test/servers/store/engine.ts')]
export const SCREENED_STORE = ['--engine', join(projectRoot, 'test/servers/store/alone.ts')]
export const SQLITE = ['--engine', join(projectRoot, 'test/servers/store/sqlite.ts')]

/** Runs `chronik verify`, and returns the bugs that its crash states showed. */
export async function verifyIn(home: Home, ...words: string[]) {
  const out = join(tempDir(home.dir), 'out')
  const {code, stdout} = await home.run(['verify', ...words, '--out', out])
  const report: StoredReport = JSON.parse(readFileSync(join(out, 'report.json'), 'utf8'))
  return {
    code,
    stdout,
    out,
    coverage: report.coverage,
    bugs: verdictsOf(report).flatMap(v => (v.result === 'fail' ? [v.crash] : [])),
  }
}
