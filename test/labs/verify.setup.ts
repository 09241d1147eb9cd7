import {mkdirSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, beforeAll} from 'vitest'
import {type Report, verdictsOf} from '../../src/report/report.ts'
import {Home} from '../helpers/chronik.ts'

export let home: Home
beforeAll(() => {
  home = new Home()
})
afterAll(async () => {
  await home.remove()
})

export const latest = (): string => join(home.runs, 'latest')
export const report = (dir = latest()): Report => JSON.parse(readFileSync(join(dir, 'report.json'), 'utf8')) as Report
export const failing = (of: Report) => verdictsOf(of).filter(({result}) => result === 'fail')
export const lab = (name: string, text: string): string => {
  const dir = join(home.dir, 'labs')
  mkdirSync(dir, {recursive: true})
  writeFileSync(join(dir, name), text)
  return join(dir, name)
}
