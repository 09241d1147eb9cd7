import {readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterEach, beforeEach} from 'vitest'
import type {SummaryReport} from '../../../src/report/report.ts'
import {Home} from '../../helpers/chronik.ts'

export let home: Home
beforeEach(() => {
  home = new Home()
})
afterEach(() => home.remove())

/** Writes a lab that announces its start with a file, and waits until the lab `waitsFor` has started. */
export function lab(name: string, {passes = true, waitsFor = name} = {}): string {
  const marker = (of: string): string => JSON.stringify(join(home.dir, `${of}.started`))
  writeFileSync(
    join(home.dir, `${name}.mjs`),
    `import {existsSync, writeFileSync} from 'node:fs'
    import {lab} from 'chronik/lab'
    export default lab({name: '${name}', proves: 'it runs', cluster: {nodes: 1}}, async ({check, cluster, step}) => {
      await step('wait', async () => {
        writeFileSync(${marker(name)}, '')
        await cluster.until(() => existsSync(${marker(waitsFor)}), {withinMs: 60_000})
        check.that('it passes', ${passes}, {expected: 'true', seen: '${passes}'})
      })
    })`,
  )
  return `./${name}.mjs`
}

export const summary = (dir: string): SummaryReport =>
  JSON.parse(readFileSync(join(home.dir, dir, 'report.json'), 'utf8'))
