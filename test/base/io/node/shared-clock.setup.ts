import {join} from 'node:path'
import {execa} from 'execa'
import {withReaper} from '../../../../src/disk/tracer/tracer-path.ts'
import {projectRoot} from '../../../helpers/chronik.ts'

export const fixture = (name: string) => join(projectRoot, 'test/fixtures/clock', name)

/** The lines that a command prints on a new clock. */
export async function onClock(command: string[], clock: 'skipping' | 'real time' = 'skipping') {
  const prefix = clock === 'skipping' ? [process.execPath, '--import=tsx', fixture('skipping.mts')] : []
  const [program, ...args] = withReaper([...prefix, ...command], {hasClock: true})
  return (await execa(program, args, {lines: true, cwd: projectRoot})).stdout
}
