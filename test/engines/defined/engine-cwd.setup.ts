import {cpSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterEach, beforeEach} from 'vitest'
import type {EngineCheckResult} from '../../../src/run/engine-check/check.ts'
import {Home, projectRoot} from '../../helpers/chronik.ts'

export const IN_NODE_DIR = 'cwd: node => node.dir'

export let home: Home
beforeEach(() => {
  home = new Home()
  cpSync(join(projectRoot, 'test/servers/store'), home.dir, {recursive: true})
})
afterEach(() => home.remove())

/** `fields`: the source code of further fields. Returns the path of the engine file. */
export function writeEngine(mode: string, fields = ''): string {
  const command = `node => [process.execPath, './store.mjs', '.', node.listen.client.port, '${mode}']`
  const source = `import store from './engine.ts'\nexport default {...store, command: ${command}, ${fields}}\n`
  writeFileSync(join(home.dir, 'mine.ts'), source)
  return './mine.ts'
}

export async function check(file: string): Promise<{code: number | null; failed: string[]}> {
  const {code, stdout} = await home.run(['engine', 'check', file, '--json'])
  const {parts = []}: Partial<EngineCheckResult> = JSON.parse(stdout || '{}')
  return {code, failed: parts.flatMap(({part, result}) => (result === 'fail' ? part : []))}
}
