import {once} from 'node:events'
import {expect, it} from 'vitest'
import {beginIncarnation} from '../../../../../src/disk/power-loss/undo/journal.ts'
import {type ShellPeer, TracedShell} from '../../../../../src/search/crash/subjects/directory/traced-shell.ts'
import {tempDir} from '../../../../helpers/temp-dir.ts'
import {canTrace} from './search.ts'

it('does not take its own end for the death of the tracer of a command that still runs', async ({skip}) => {
  skip(!canTrace, 'needs Linux with ptrace')
  const [root, side] = [tempDir(), tempDir()]
  const env = {...process.env, CHRONIK_UNSYNCED_ROOT: root, CHRONIK_UNSYNCED_SIDE: side}
  beginIncarnation(side, 'ptrace')
  const shell = new TracedShell({cwd: root, env, side, removes: root})
  const closeWhenStarted = async ({input, output}: ShellPeer) => {
    await once(output, 'data')
    await shell.close()
    input.destroy()
  }
  const call = {command: 'echo started; read -r _', tracesOutput: true, withinMs: Infinity, backgroundMs: 60_000}
  expect(await shell.run({...call, input: closeWhenStarted})).toMatchObject({how: 'SIGKILL'})
})
