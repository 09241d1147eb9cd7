import {spawnSync} from 'node:child_process'
import {afterAll, expect, it} from 'vitest'
import {Home} from '../helpers/chronik.ts'

const home = new Home()
afterAll(() => home.remove())

/** Returns the exit code of a pipeline whose reader has left before the first line, as a job in CI would see it. */
function exitCodeWithoutReader(command: string): number | null {
  return spawnSync('bash', ['-o', 'pipefail', '-c', `${command} | true`], {cwd: home.dir, env: home.env}).status
}

it('a simulation that fails exits 1 although nobody reads its output', () => {
  expect(exitCodeWithoutReader('chronik sim --plant ignore-hardstate --seeds 1..2 --for 5s --jobs 1')).toBe(1)
})
