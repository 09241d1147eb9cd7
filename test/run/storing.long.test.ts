import {readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterEach, beforeEach, describe, expect, it} from 'vitest'
import {Home} from '../helpers/chronik.ts'

let home: Home
beforeEach(() => {
  home = new Home()
})
afterEach(() => home.remove())

/** A lab that puts a folder where chronik has to write each of these files. */
function lab(name: string, passes: boolean, blocked: readonly string[]): string {
  writeFileSync(
    join(home.dir, `${name}.mjs`),
    `import {mkdirSync} from 'node:fs'
    import {lab} from 'chronik/lab'
    export default lab({name: '${name}', proves: 'it runs', cluster: {nodes: 1}}, ({check, step}) =>
      step('block', async () => {
        for (const path of ${JSON.stringify(blocked.map(path => join(home.dir, path)))}) mkdirSync(path)
        check.that('it passes', ${passes}, {expected: 'true', seen: 'what ${name} saw'})
      }))`,
  )
  return `./${name}.mjs`
}

describe('reports that cannot be stored', () => {
  it('do not hide a failure', async () => {
    const {code, stdout} = await home.run([
      'verify',
      lab('a', false, ['out/.report.json.tmp']),
      '--out',
      'out',
      '--json',
    ])
    expect(code).toBe(1)
    expect(JSON.parse(stdout)).toMatchObject({result: 'fail', exitCode: 1, error: {code: 'CHRONIK_RUN_FOLDER'}})
  })

  it('leave a pass without a verdict', async () => {
    expect((await home.run(['verify', lab('a', true, ['out/.report.json.tmp']), '--out', 'out'])).code).toBe(4)
  })

  it('do not hide the failure of an earlier run in a batch', async () => {
    const labs = [lab('a', false, []), lab('b', true, ['out/runs/2-b/.report.json.tmp', 'out/.report.json.tmp'])]
    const {code, stdout} = await home.run(['verify', ...labs, '--jobs', '1', '--out', 'out'])
    expect(code).toBe(1)
    expect(stdout).toContain('what a saw')
    expect(stdout.trimEnd().split('\n').at(-1)).toMatch(/^FAIL/)
    expect(JSON.parse(readFileSync(join(home.dir, 'out/runs/1-a/report.json'), 'utf8')).result).toBe('fail')
  })
})
