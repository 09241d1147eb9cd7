import {appendFileSync, symlinkSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {nodeFiles} from '../../../../src/base/io/node/read-only-files.ts'
import type {ReadOnlyFiles} from '../../../../src/base/io/ports.ts'
import {formatOf} from '../../../../src/engines/disk/format.ts'
import {METADATA_LOG} from '../../../../src/engines/kafka/disk/names.ts'
import {openTransactions} from '../../../../src/engines/kafka/disk/transactions.ts'
import {listFolder} from '../../../../src/engines/kafka/disk/volume.ts'
import {groupPlaces} from '../../../../src/engines/wal/node.ts'
import {verifyGroup} from '../../../../src/engines/wal/verify.ts'
import {projectRoot} from '../../../helpers/chronik.ts'
import {sized} from '../../../helpers/sized.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'
import {DAMAGE, HARMLESS} from './damage.ts'
import {fileName, findingsIn, orders, Volume} from './volume.ts'

const fixture = join(projectRoot, 'test/fixtures/kafka-volume')

const copy = () => new Volume(fixture, join(tempDir(), 'a'))
const beside = (volume: Volume, name: string) => new Volume(fixture, volume.path(`../${name}`))
const verdicts = async (dir: string, files?: ReadOnlyFiles) =>
  (await findingsIn(dir, files)).map(f => `${f.verdict} ${f.file}`)

describe('verifying a Kafka log directory', () => {
  it.each(
    DAMAGE.filter((_, at) => at % sized({ci: 3, long: 1}) === 0),
  )('%s: %s, Kafka: %s', async (_, verdict, action, apply) => {
    const volume = copy()
    const file = apply(volume)
    const finding = (await findingsIn(volume.dir)).find(f => f.file === file)
    expect([finding?.verdict, finding?.kafka?.action]).toEqual([verdict, action])
  })

  it.each(Object.entries(HARMLESS))('accepts %s', async (_, apply) => {
    const volume = copy()
    apply(volume)
    expect(await findingsIn(volume.dir)).toEqual([])
  })

  it('continues after entries that cannot be read', async () => {
    const volume = copy()
    volume.flip(orders(20), 70)
    symlinkSync('.', volume.path('loop-0'))
    const allow = (path: string) => {
      if (path.endsWith('latest-0') || path.endsWith(orders(10))) throw new Error('EACCES')
      return path
    }
    const files: ReadOnlyFiles = {
      stat: nodeFiles.stat,
      list: path => nodeFiles.list(allow(path)),
      readAt: (path, at, into) => nodeFiles.readAt(allow(path), at, into),
    }
    expect(await verdicts(volume.dir, files)).toEqual([
      'UNREADABLE loop-0',
      'UNREADABLE latest-0',
      `UNREADABLE ${orders(10)}`,
      `CORRUPT ${orders(20)}`,
    ])
  })

  it('does not call an append in progress torn', async () => {
    const volume = copy().crash(20)
    const files: ReadOnlyFiles = {
      ...nodeFiles,
      stat(path) {
        if (path.endsWith(orders(20))) appendFileSync(path, Buffer.alloc(1))
        return nodeFiles.stat(path)
      },
    }
    expect(await verdicts(volume.dir, files)).toEqual([`open ${orders(20)}`])
  })

  it('does not take the loss of all segments for the result of a crash', async () => {
    const volume = copy().crash(0)
    for (const offset of [0, 10, 20]) volume.removeSegment(orders(offset))
    expect(await verdicts(volume.dir)).toContain('CORRUPT orders-0')
  })

  it('only warns about a gap if the cleanup policy is unknown', async () => {
    const volume = copy().removeSegment(orders(10))
    volume.remove(METADATA_LOG)
    expect(await verdicts(volume.dir)).toEqual([`WARNING ${orders(20)}`])
  })

  it('names the broker whose cluster ID differs from the others', async () => {
    const a = copy()
    beside(a, 'b').replace('meta.properties', /cluster.id=./, 'cluster.id=_')
    beside(a, 'c')
    expect(await verdicts(dirname(a.dir))).toEqual(['WARNING b/meta.properties'])
  })

  it('finds a partition on two disks of one broker', async () => {
    const a = copy()
    const b = beside(a, 'b')
    b.replace('meta.properties', /directory.id=.*/, `directory.id=${'B'.repeat(22)}`)
    for (const name of [METADATA_LOG, '__consumer_offsets-0', '__transaction_state-0', 'latest-0', 'payments-0'])
      b.remove(name)
    // The broker has never registered the second directory.
    const unregistered = 'WARNING b/meta.properties'
    expect(await verdicts(dirname(a.dir))).toEqual(['CORRUPT a/orders-0', unregistered, 'CORRUPT b/orders-0'])
  })

  it('recognises a damaged segment under any name', async () => {
    const volume = copy()
    const path = volume.path(volume.rename(volume.flip(orders(10), 70), 'attachment.bin'))
    expect(formatOf(nodeFiles, path)).toBe('kafka')
    expect(await findingsIn(path)).toMatchObject([{verdict: 'CORRUPT', at: 0}])
  })

  it.each([
    ['disk.img', 3e9],
    ['wal_0_0.log', 3e9],
    [fileName(0), 3e9],
    ...sized<Array<[string, number]>>({ci: [], long: [[fileName(0), 2e9]]}),
    [fileName(0, 'index'), 3e9],
    ['bootstrap.checkpoint', 3e9],
  ])('rejects %s with %d bytes of other data after reading only its start', async (name, size) => {
    let read = 0
    const files: ReadOnlyFiles = {
      list: () => [],
      stat: () => ({kind: 'file', size}),
      readAt(_, __, into) {
        read += into.fill(0x61).length
        if (read > 50e6) throw new Error('read too much')
        return into.length
      },
    }
    if (name === 'disk.img') expect(formatOf(files, `/${name}`)).toBeUndefined()
    else if (name === 'wal_0_0.log')
      expect(verifyGroup(files, groupPlaces(files, `/${name}`)[0], true).segments[0].verdict).toBe('CORRUPT')
    else expect(await findingsIn(`/${name}`, files)).toMatchObject([{verdict: 'CORRUPT'}])
  })
})

describe('open transactions', () => {
  const open = (volume: Volume, partition: string) =>
    openTransactions(nodeFiles, listFolder(nodeFiles, volume.path(partition)))

  it('are the same in the partition and in the coordinator log', async () => {
    const volume = copy()
    expect((await open(volume, 'payments-0')).open).toMatchObject([{producerId: 3, firstOffset: 3}])
    expect((await open(volume, '__transaction_state-0')).open).toMatchObject([
      {producerId: 3, transactionalId: 'pay-3', state: 'Ongoing', partitions: ['payments-0']},
    ])
  })

  it('are found after retention has deleted their records', async () => {
    const volume = copy().removeSegment(`payments-0/${fileName(0)}`)
    volume.write(`payments-0/${fileName(7)}`, '')
    expect((await open(volume, 'payments-0')).open).toMatchObject([{producerId: 3, firstOffset: 3}])
  })

  it('are uncertain in a damaged log', async () => {
    const volume = copy()
    volume.flip(`payments-0/${fileName(0)}`, -3)
    expect((await open(volume, 'payments-0')).incomplete).toContain('CRC')
  })
})
