import {join} from 'node:path'
import {expect, it, onTestFinished} from 'vitest'
import {UNAVAILABLE} from '../disk/power-loss/undo/machine.ts'
import {Home, projectRoot} from '../helpers/chronik.ts'

it.skipIf(UNAVAILABLE.ptrace)(
  'an external broker loses power at a listed point, its trace shows that, and its disk takes faults',
  async () => {
    const home = new Home()
    onTestFinished(() => home.remove())
    const json = async (...words: string[]) => {
      const {stdout} = await home.ok(...words, '--json')
      return stdout
        .trim()
        .split('\n')
        .map(line => JSON.parse(line))
    }
    await home.ok(
      'cluster',
      'up',
      '-n',
      '1',
      '--engine',
      join(projectRoot, 'test/servers/toy/sound.ts'),
      '--disk',
      'lossy',
    )
    const {name} = (await json('fault', 'points', '1')).find(site => site.call === 'fsync')
    await home.ok('kill', '1')
    expect(await json('kill', '1', '--at', name, '--power-loss')).toMatchObject([{did: [{node: 1, effect: 'killed'}]}])
    expect((await json('wal', 'trace', '--tail', '3')).map(row => row.call)).toEqual(['start', 'fsync', 'power-loss'])
    await home.ok('start')
    for (const fault of ['eio', 'full', 'hold']) {
      await json('disk', fault, '1', '--file', '*.unused')
      expect(await json('fault', 'ls'), fault).toMatchObject([{kind: 'disk', nodes: [1]}])
      await home.ok('heal')
    }
  },
)
