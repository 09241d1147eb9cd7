import {describe, expect, it} from 'vitest'
import {utf8} from '../../../src/base/bytes.ts'
import {type DiskCallName, type DiskOperation, SimDisk} from '../../../src/broker/sim/disk.ts'
import {outOfOrder, requestOutlivesRebuild} from '../../../src/broker/sim/invariants/write-order.ts'
import {Incarnation, type Machine} from '../../../src/broker/sim/machine.ts'
import {RESERVE_BYTES, RESERVE_FILE} from '../../../src/broker/wal/reserve.ts'
import {WalKind, walRecordSize, writeWalRecord} from '../../../src/protocol/wal/wal-record.ts'
import {described} from '../../helpers/described.ts'

const DIR = 'wal/orders/0'
const segment = (number: number): string => `${DIR}/wal_0_${number}.log`
const doing = (call: DiskCallName, path: string, bytes = 0): DiskOperation<void> => ({
  call,
  path,
  bytes,
  whole: () => {},
})

/** A process whose disk has a topic with so many segments, all of it durable. */
function withSegments(count: number): {disk: SimDisk; life: Incarnation; syncDir(dir?: string): void} {
  const disk = new SimDisk()
  disk.put('wal/orders/topic.json', utf8('{}'))
  for (let number = 0; number < count; number++) disk.put(segment(number), utf8('head and batch'))
  const syncDir = (dir = DIR): void => disk.folder(dir)?.synced(Number.POSITIVE_INFINITY)
  return {disk, life: new Incarnation({id: 1, disk} as Machine, 1, 0), syncDir}
}

describe('the order of calls to the disk', () => {
  it('a file is not synced while an append to it is under way; it may be read', () => {
    const {life} = withSegments(1)
    life.inFlight.add(doing('append', segment(0)))
    expect(described(outOfOrder(life, doing('sync', segment(0))))).toMatchInlineSnapshot(`"its append has not ended"`)
    expect(outOfOrder(life, doing('read', segment(0)))).toBeUndefined()
  })

  it('a log is created when the name of its topic is durable', () => {
    const {disk, life, syncDir} = withSegments(0)
    disk.makeDir('wal/new')
    disk.create('wal/new/topic.json')
    const create = (): string | undefined => outOfOrder(life, doing('create', 'wal/new/0/wal_0_0.log'))
    expect(described(create())).toMatchInlineSnapshot(`"the name wal/new is not synced"`)
    syncDir('wal')
    expect(described(create())).toMatchInlineSnapshot(`"the name wal/new/topic.json is not synced"`)
    syncDir('wal/new')
    expect(create()).toBeUndefined()
  })

  it('a segment is created after the one before is synced, which is sealed when the new name is', () => {
    const {disk, life, syncDir} = withSegments(1)
    const first = disk.file(segment(0))
    first?.append(utf8('more'))
    expect(described(outOfOrder(life, doing('create', segment(1))))).toMatchInlineSnapshot(
      `"the one before is not synced"`,
    )
    first?.synced(first.mark())
    expect(outOfOrder(life, doing('create', segment(1)))).toBeUndefined()
    disk.create(segment(1))
    expect(described(outOfOrder(life, doing('append', segment(0))))).toMatchInlineSnapshot(
      `"the name wal/orders/0/wal_0_1.log is not synced"`,
    )
    syncDir()
    expect(outOfOrder(life, doing('append', segment(0)))).toBeUndefined()
  })

  it('a torn end is cut when its copy is complete', () => {
    for (const [copied, wrong] of [
      ['bat', expect.stringContaining(`${DIR}/cut/wal_0_0.log@9`)],
      ['batch', undefined],
    ] as const) {
      const {disk, life} = withSegments(1)
      disk.put(`${DIR}/cut/wal_0_0.log@9`, utf8(copied))
      life.created.add(`${DIR}/cut/wal_0_0.log@9`)
      expect(outOfOrder(life, doing('truncate', segment(0), 9))).toEqual(wrong)
    }
  })

  it('a segment is removed after its sidecar, and when the one before cannot come back', () => {
    const {disk, life, syncDir} = withSegments(3)
    disk.put(`${DIR}/wal_0_1.idx`, utf8('sidecar'))
    disk.remove(segment(0))
    const remove = (): string | undefined => outOfOrder(life, doing('remove', segment(1)))
    expect(described(remove())).toMatchInlineSnapshot(`"its sidecar is still there"`)
    disk.remove(`${DIR}/wal_0_1.idx`)
    expect(described(remove())).toMatchInlineSnapshot(`"the one before it would come back after a power loss"`)
    syncDir()
    expect(remove()).toBeUndefined()
  })

  it('the folder of a topic is renamed when its files are closed', () => {
    const {life} = withSegments(1)
    life.openFiles.add({path: 'wal/orders-2/0/wal_0_0.log'})
    expect(outOfOrder(life, doing('rename', 'wal/orders'))).toBeUndefined()
    life.openFiles.add({path: segment(0)})
    expect(described(outOfOrder(life, doing('rename', 'wal/orders')))).toMatchInlineSnapshot(
      `"wal/orders/0/wal_0_0.log is still open"`,
    )
  })

  it('the folder of a topic is renamed when its groups are not listed, and `wal` is synced after that', () => {
    const {disk, life} = withSegments(1)
    disk.put('groups.log', utf8('crc + id orders/0\n'))
    expect(described(outOfOrder(life, doing('rename', 'wal/orders')))).toMatchInlineSnapshot(
      `"groups.log still lists orders/0"`,
    )
    disk.file('groups.log')?.append(utf8('crc - id orders/0\n'))
    expect(outOfOrder(life, doing('rename', 'wal/orders'))).toBeUndefined()
    life.inFlight.add(doing('rename', 'wal/orders'))
    expect(described(outOfOrder(life, doing('syncDir', 'wal')))).toMatchInlineSnapshot(
      `"the rename of wal/orders has not ended"`,
    )
  })

  it('the name of a segment is synced after its head', () => {
    const {disk, life} = withSegments(1)
    const next = disk.create(segment(1))
    life.created.add(segment(1))
    next.append(utf8('head'))
    expect(described(outOfOrder(life, doing('syncDir', DIR)))).toMatchInlineSnapshot(
      `"the head of wal_0_1.log is not synced"`,
    )
    next.synced(next.mark())
    expect(outOfOrder(life, doing('syncDir', DIR))).toBeUndefined()
  })

  it('the room of the reserve takes votes, and no entries', () => {
    const {disk, life} = withSegments(1)
    const append = (kind: WalKind): string | undefined => {
      const data = new Uint8Array(walRecordSize(1, 1))
      writeWalRecord(data, 0, kind, utf8('t'), 0, utf8('d'), 0, 1)
      return outOfOrder(life, {...doing('append', segment(0)), data})
    }
    life.hasUsedReserve = true
    disk.put(RESERVE_FILE, new Uint8Array(RESERVE_BYTES))
    expect(append(WalKind.Entry)).toBeUndefined()
    disk.file(RESERVE_FILE)?.truncate(0)
    expect([WalKind.HardState, WalKind.Entry].map(append)).toEqual([undefined, expect.any(String)])
  })

  it('an order to rebuild is gone when its folder is synced', () => {
    const {disk, syncDir} = withSegments(1)
    disk.put(`${DIR}/rebuild.json`, utf8('{}'))
    disk.remove(`${DIR}/rebuild.json`)
    expect(requestOutlivesRebuild(disk, DIR)).toBe(true)
    syncDir()
    expect(requestOutlivesRebuild(disk, DIR)).toBe(false)
  })
})
