// A server that exits by itself while it is traced, and that also has a bug which only a crash shows.

import {cpSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterEach, beforeEach, describe, expect, it} from 'vitest'
import {verdictsOf} from '../../../src/report/report.ts'
import type {StoredReport} from '../../../src/report/stored-form.ts'
import {Home, projectRoot} from '../../helpers/chronik.ts'
import {verifyIn} from '../../helpers/crash-points.ts'

const LAB = `import {lab} from 'chronik/lab'
export default lab({name: 'truncations', proves: 'It recovers.', damages: true, skipsIdleTime: true}, ({crashStates}) =>
  crashStates.check({script: 'main', call: 'open(O_TRUNC)', fault: 'kill'}))
`

let home: Home
beforeEach(() => {
  home = new Home()
  cpSync(join(projectRoot, 'test/servers/store'), home.dir, {recursive: true})
  writeFileSync(join(home.dir, 'lab.ts'), LAB)
})
afterEach(() => home.remove())

/** The server throws at its 60th request. With `once`, only the first process that gets there does so. */
function plantPanic(how: 'once' | 'always'): void {
  // `mkdirSync` returns a path only if it has created the directory.
  const isFirst = `process.getBuiltinModule('node:fs').mkdirSync(import.meta.dirname + '/panicked', {recursive: true})`
  const panic = `let requestsSoFar = 0
process.getBuiltinModule('node:diagnostics_channel').subscribe('http.server.request.start', () => {
  if (++requestsSoFar === 60 && ${how === 'once' ? isFirst : true}) throw new Error('a planted panic')
})
`
  writeFileSync(join(home.dir, 'store.mjs'), panic, {flag: 'a'})
}

async function search(mode: string): Promise<{code: number | null; failed: string[]; openTraces: string[]}> {
  const {code, coverage, out, stdout} = await verifyIn(home, './lab.ts', '-e', './engine.ts', '--set', `mode=${mode}`)
  const report: StoredReport = JSON.parse(readFileSync(join(out, 'report.json'), 'utf8'))
  expect(coverage?.states, stdout).toBeGreaterThan(0)
  expect(readFileSync(join(out, 'crash-states/exit-1-n1.log'), 'utf8')).toContain('a planted panic')
  return {
    code,
    failed: verdictsOf(report).flatMap(({check, crash, result}) => (result === 'fail' ? (crash?.cause ?? check) : [])),
    openTraces: (coverage?.work ?? []).flatMap(({kind, name, result}) =>
      kind === 'trace' && result === 'open' ? name : [],
    ),
  }
}

describe.runIf(process.platform === 'linux')('a panic during the trace', {timeout: 300_000}, () => {
  it('fails the run, although the second trace and all its crash states pass', async () => {
    plantPanic('once')
    expect(await search('correct')).toEqual({code: 1, failed: ['no-unexpected-exit'], openTraces: []})
  })

  it('is reported once if it recurs, and the search finds the other bug before it', async () => {
    plantPanic('always')
    const expected = {code: 1, failed: ['no-unexpected-exit', 'rewritten-in-place'], openTraces: ['main']}
    expect(await search('manifest-in-place')).toEqual(expected)
  })
})
