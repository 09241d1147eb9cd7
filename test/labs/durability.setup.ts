import {afterAll} from 'vitest'
import {Home} from '../helpers/chronik.ts'
import {reportSchema} from '../report/report-schema.ts'

export const home = new Home()
afterAll(() => home.remove())

export async function durability(...flags: string[]) {
  const {stdout} = await home.run(['verify', 'durability', '--json', ...flags])
  return reportSchema.parse(JSON.parse(stdout))
}
