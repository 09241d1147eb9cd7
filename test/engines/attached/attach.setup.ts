import {join} from 'node:path'
import {afterAll, beforeAll} from 'vitest'
import {Home, projectRoot} from '../../helpers/chronik.ts'

export let home: Home
export let bootstrap: string
export const verb = (name: string): string[] => [
  '--exec',
  `${name}='${process.execPath}' '${join(projectRoot, 'bin/run.js')}' ${name} {node} -c other`,
]
export const status = async (name: string) => JSON.parse((await home.ok('status', '-c', name, '--json')).stdout)

beforeAll(async () => {
  home = new Home()
  const up = await home.ok('cluster', 'up', '-c', 'other', '--new-ports', '--json')
  bootstrap = JSON.parse(up.stdout).bootstrap[1]
})
afterAll(() => home.remove())
