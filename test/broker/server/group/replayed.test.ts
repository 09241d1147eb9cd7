import {expect, it} from 'vitest'
import {utf8} from '../../../../src/base/bytes.ts'
import type {Group} from '../../../../src/broker/server/group/group.ts'
import {MemoryDisk} from '../../../helpers/memory-disk.ts'
import {IDLE_MACHINE, OneGroup, quiet} from '../../../helpers/one-group.ts'

/** The next process of an only voter. Its state is the list of the indexes that it has applied. */
async function start(disk: MemoryDisk): Promise<Group> {
  const applied: number[] = []
  const machine: typeof IDLE_MACHINE = {
    ...IDLE_MACHINE,
    apply: entries => void applied.push(...entries.map(entry => entry.index)),
    stateHash: () => applied.join(),
  }
  const group = (await OneGroup.open(disk, 1, {machine, voters: [1]})).group as Group
  group.campaign()
  await quiet()
  return group
}

it('an only voter reports the states at the end of its recovered log, although it has moved on', async () => {
  const disk = new MemoryDisk()
  const first = await start(disk)
  const reported = []
  for (let n = 0; n < 20; n++) {
    first.propose(utf8('a'), new Uint8Array(0))
    await quiet()
    const {applied, stateHash, replayed} = first.state()
    expect(replayed).toBeUndefined()
    reported.push({applied, stateHash})
  }
  await first.close()
  const {applied, replayed} = (await start(disk)).state()
  expect(applied).toBe(first.applied + 1)
  expect(replayed).toEqual(reported.slice(-16))
})
