import {join} from 'node:path'
import {afterAll, describe, expect, it} from 'vitest'
import {fileName, orders, Volume} from '../../engines/kafka/disk/volume.ts'
import {SegmentBuilder} from '../../engines/wal/fixtures.ts'
import {projectRoot} from '../../helpers/chronik.ts'
import {InProcessHome} from '../in-process.ts'

const home = new InProcessHome()
afterAll(() => home.remove())

const [a, b] = ['a', 'b'].map(
  name => new Volume(join(projectRoot, 'test/fixtures/kafka-volume'), join(home.dir, 'brokers', name, 'data')),
)
b.flip(orders(20), 15, 0x40)
b.write('bootstrap.checkpoint', '')
b.replace('__cluster_metadata-0/quorum-state', /"leaderId":0/, '"leaderId":-1')

describe('the volumes of several brokers', () => {
  it('wal verify names the broker and says what Kafka will do', async () => {
    const {code, rows} = await home.json('wal', 'verify', 'brokers')
    const file = b.path('bootstrap.checkpoint')
    expect(code).toBe(1)
    expect(rows.find(row => row.file === file)).toMatchObject({broker: 0, verdict: 'CORRUPT', willStart: false})
    const intact = rows.filter(row => row.file.startsWith(a.dir))
    expect(new Set(intact.map(({verdict, willStart}) => `${verdict} ${willStart}`))).toEqual(new Set(['OK true']))
  })

  it('wal diff names the first offset that differs', async () => {
    const {code, rows} = await home.json('wal', 'diff', 'brokers')
    expect(code).toBe(1)
    expect(rows.filter(({verdict}) => verdict === 'DIVERGED')).toMatchObject([{at: 20, same: {from: 0, to: 19}}])
  })

  it('wal diff does not call what it cannot read identical', async () => {
    const copy = new Volume(join(projectRoot, 'test/fixtures/kafka-volume'), join(home.dir, 'unreadable'))
    copy.flip(orders(20), 70, 0x40)
    const found = await home.json('wal', 'diff', a.path('orders-0'), copy.path('orders-0'))
    expect(found).toMatchObject({code: 3, rows: [{verdict: 'incomplete'}]})
  })

  it('wal verify compares a single index with its segment', async () => {
    const copy = new Volume(join(projectRoot, 'test/fixtures/kafka-volume'), join(home.dir, 'index'))
    const index = copy.path(copy.write(orders(0).replace('.log', '.index'), Buffer.of(0, 0, 0, 1, 0, 0, 0, 7)))
    const {code, stdout} = await home.run(['wal', 'verify', index, '--json'])
    expect([code, JSON.parse(stdout)]).toMatchObject([1, {verdict: 'CORRUPT', faulty: [{kafka: {action: 'none'}}]}])
  })

  it('hardstate distinguishes node 0 from none', async () => {
    expect((await home.ok('hardstate', 'brokers')).stdout).toMatch(/^a\/data.* leader 0\nb\/data.* leader none$/m)
  })

  it('wal dump keeps binary values and headers intact', async () => {
    const args = ['wal', 'dump', a.path(orders(0)), '--index', '1']
    expect((await home.ok(...args, '--raw')).stdout).toContain(
      'value 00fffe01  header trace=616263  header id=00fffe01',
    )
    expect(JSON.parse((await home.ok(...args, '--json')).stdout.split('\n')[1])).toMatchObject({
      key: 'k1',
      valueBase64: 'AP/+AQ==',
      headers: [
        {key: 'trace', value: 'abc'},
        {key: 'id', valueBase64: 'AP/+AQ=='},
      ],
    })
  })

  it('wal dump decodes internal logs, also in a renamed copy, and prints IDs as Kafka does', async () => {
    const renamed = a.path(a.write('../../../copy.bin', a.read(`__consumer_offsets-0/${fileName(0)}`)))
    const {stdout} = await home.ok('wal', 'dump', renamed, a.path('__cluster_metadata-0'))
    expect(stdout).toContain('OffsetCommit {"group":"billing","topic":"orders","partition":0,"offset":12,')
    const id = /topic_id: (\S+)/.exec(a.read('orders-0/partition.metadata').toString())?.[1]
    expect(stdout).toContain(`TopicRecord {"name":"orders","topicId":"${id}"}`)
    expect(stdout).not.toMatch(/"[0-9a-f]{32}"/)
  })

  it('wal dump decodes the same records in a WAL', async () => {
    const log = a.read(`__consumer_offsets-0/${fileName(0)}`)
    const data = log.subarray(0, 12 + log.readInt32BE(8))
    const wal = new SegmentBuilder('__consumer_offsets').head().entry(1, {data, tag: 1})
    const {stdout} = await home.ok('wal', 'dump', a.path(a.write('../../../wal_0_0.log', wal.bytes())))
    expect(stdout).toContain('OffsetCommit {"group":"billing"')
  })

  it('wal dump lists open transactions', async () => {
    expect(await home.json('wal', 'dump', a.dir, '--open-transactions')).toMatchObject({
      code: 0,
      rows: [
        {transactionalId: 'pay-3', producerId: 3, state: 'Ongoing', partitions: ['payments-0']},
        {producerId: 3, firstOffset: 3},
      ],
    })
  })
})
