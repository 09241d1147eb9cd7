import {afterAll} from 'vitest'
import {Home, type Outcome, projectRoot} from '../helpers/chronik.ts'

export const home = new Home()
afterAll(() => home.remove(), 60_000)

export const verify = (program: readonly string[], ...flags: string[]): Promise<Outcome> =>
  home.run(['verify', 'app', ...flags, '--', ...program], {cwd: projectRoot})
export const trial = (program: readonly string[], ...flags: string[]): Promise<Outcome> =>
  verify(program, '--input', 'orders', '--output', 'invoices', ...flags)
