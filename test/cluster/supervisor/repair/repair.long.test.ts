import {readdirSync, readFileSync, rmSync, statSync} from 'node:fs'
import {describe, expect, it, vi} from 'vitest'
import {utf8} from '../../../../src/base/bytes.ts'
import {listing, SegmentBuilder} from '../../../engines/wal/fixtures.ts'
import {disk} from './failing-fs.ts'
import {BY, DIR, folder, GROUP, others, repair} from './repair.setup.ts'

vi.mock('node:fs', async original => (await import('./failing-fs.ts')).failingFs(await original()))

describe('a repair after a failure of any change', () => {
  const GROUPS = [GROUP, 'orders/0']
  const contents = (name: string): Array<[string, string]> =>
    readdirSync(folder.path(name), {recursive: true, encoding: 'utf8'})
      .filter(file => statSync(folder.path(`${name}/${file}`)).isFile())
      .sort()
      .map(file => [file, readFileSync(folder.path(`${name}/${file}`), 'latin1')])

  /** Returns the contents of the files that a repair must keep. */
  function damageEverything(): string[] {
    for (const name of ['node2', 'aside']) rmSync(folder.path(name), {recursive: true, force: true})
    const [log, line] = [new SegmentBuilder().head().entry(1).entry(1).entry(1).bytes(), listing('orders/0')]
    log[700] ^= 1
    line[12] ^= 1
    folder.write(`${DIR}/wal_0_0.log`, log)
    folder.write(`${DIR}/../snapshots/snapshot_1_1.snap`, utf8('snapshot'))
    folder.write('node2/wal/orders/0/wal_0_0.log', new SegmentBuilder('orders').head().entry(1).bytes())
    folder.write('node2/wal/orders/topic.json', utf8('{"format'))
    folder.write('node2/groups.log', line, listing(GROUP))
    const damaged = contents('node2').map(([, content]) => content)
    folder.write('node2/node.json', utf8('{}'))
    return damaged
  }

  it.each(['before', 'after'])('%s its effect ends like an undisturbed one', {timeout: 120_000}, async when => {
    const attempt = async (w = others(GROUPS)) => (await repair(w.nodes[1], BY, w)).effect
    damageEverything()
    disk.callsLeft = 0
    await attempt()
    const [calls, expected] = [-disk.callsLeft, contents('node2')]
    expect(calls).toBeGreaterThan(10)
    for (let nth = 1; nth <= calls; nth++) {
      const damaged = damageEverything()
      const w = others(GROUPS)
      Object.assign(disk, {callsLeft: nth, failsAfterEffect: when === 'after'})
      await attempt(w).catch(() => attempt(w))
      disk.callsLeft = 0
      expect(contents('node2'), `call ${nth}`).toEqual(expected)
      expect(contents('aside').map(([, content]) => content)).toEqual(expect.arrayContaining(damaged))
    }
  })
})
