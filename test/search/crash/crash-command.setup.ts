import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {onTestFinished} from 'vitest'
import {Home, outcome} from '../../helpers/chronik.ts'

export const COMMAND = {setup: 'echo old > f', run: './save.sh', check: 'test -s f'}
export const flagsOf = (command: object) => Object.entries(command).flatMap(([name, text]) => [`--${name}`, text])

export function newHome() {
  const home = new Home()
  onTestFinished(() => home.remove())
  const save = (text: string) => writeFileSync(join(home.dir, 'save.sh'), text, {mode: 0o700})
  const verify = (args: string[], cwd = home.dir) => outcome(home.start(['verify', ...args], {cwd}))
  save('echo new > f')
  return {home, save, verify}
}
