// What the steps for particular damage say and do, on recorded directories.

import {cpSync, existsSync, readFileSync, truncateSync, writeFileSync} from 'node:fs'
import {basename, dirname, join} from 'node:path'
import {afterAll, describe, expect, it} from 'vitest'
import {checksumOf} from '../../../src/engines/nats/disk/side-files.ts'
import {SECOND_FAILURE} from '../../../src/engines/remedies/loss.ts'
import {Home} from '../../helpers/chronik.ts'
import {skipUnlessLinux} from '../../helpers/linux.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import type {Size} from './carry-out.ts'
import {edit, empty, find, flip, flipText, remove} from './files.ts'
import {assumeNoUsers, withoutSearch} from './no-users.ts'
import {type PrintedStep, printedSteps, verified} from './printed.ts'
import {NODE, unpack} from './recorded.ts'
import {SCRIPTS_NEED_LINUX, Stubs} from './shell.ts'
import {StubCluster, variablesFor} from './stub-clusters.ts'

assumeNoUsers()

skipUnlessLinux(SCRIPTS_NEED_LINUX)

const home = new Home()
afterAll(() => home.remove())

function recorded(broker: string, size: Size): {dir: string; work: string; stubs: Stubs} {
  const work = tempDir(home.dir)
  unpack({broker, size}, work)
  return {dir: join(work, NODE), work, stubs: new Stubs(work)}
}

async function stepsFor(dir: string): Promise<PrintedStep[]> {
  return (await printedSteps(dir)).map(step => ({...step, scripts: step.scripts.map(withoutSearch)}))
}

describe('NATS', () => {
  const orders = (dir: string, file = ''): string => join(dir, 'jetstream/$G/streams/orders', file)
  const blocks = (dir: string): string[] => find(orders(dir, 'msgs'), /\.blk$/)

  function configure(dir: string, key: string, settings: object): void {
    edit(join(dir, 'meta.inf'), bytes => JSON.stringify({...JSON.parse(`${bytes}`), ...settings}))
    writeFileSync(join(dir, 'meta.sum'), checksumOf(key, readFileSync(join(dir, 'meta.inf'))))
  }

  /** The stream has 60 messages. */
  function setPosition(dir: string, deliveries: number, sequence: number): void {
    writeFileSync(orders(dir, 'obs/billing/o.dat'), Uint8Array.of(22, 2, 0, 0, deliveries, sequence, 0, 0))
  }

  it.each([
    {deliveries: 60, sequence: 60, code: 0, known: undefined},
    {deliveries: 61, sequence: 61, code: 1, known: 1},
    {deliveries: 0, sequence: 65, code: 3, known: 5},
  ] as const)('compares the end of a stream with its consumers: %j', async ({deliveries, sequence, code, known}) => {
    const {dir} = recorded('NATS', 1)
    setPosition(dir, deliveries, sequence)
    const result = await verified(dir)
    const tail = known && [{kind: 'tail', unit: 'message', log: 'orders', from: 61, known}]
    expect([result.code, result.files[0].nextSteps?.[0].losses]).toEqual([code, tail])
  })

  it('only warns of a replica that is behind its consumer', async () => {
    const {dir} = recorded('NATS', 3)
    setPosition(dir, 61, 61)
    const {code, files} = await verified(dir)
    expect([code, files.filter(({verdict}) => verdict === 'WARNING').length]).toEqual([0, 1])
    expect(files[0].nextSteps).toMatchObject([{remedies: ['start'], losses: [{kind: 'none', unless: SECOND_FAILURE}]}])
  })

  it('restores a stream whose consumer is damaged too', async () => {
    const {dir, work, stubs} = recorded('NATS', 1)
    flipText(blocks(dir), 'orders 3 ')
    flip(orders(dir, 'obs/audit/o.dat'), 0)
    const {id, scripts} = (await stepsFor(dir))[1]
    new StubCluster(stubs, scripts.join('')).reset()
    const {code} = stubs.run(scripts.join(''), {env: variablesFor('NATS', work)})
    expect([id, code]).toEqual(['reset-consumer+restore-stream', 0])
  })

  it('accepts a consumer that waits for a later sequence', async () => {
    const {dir} = recorded('NATS', 1)
    configure(orders(dir, 'obs/billing'), 'orders/billing', {deliver_policy: 'by_start_sequence', opt_start_seq: 100})
    setPosition(dir, 0, 99)
    expect(await stepsFor(dir)).toEqual([])
  })

  it('does not take a long cut for a torn write, and states it beside other damage', async () => {
    const {dir} = recorded('NATS', 1)
    setPosition(dir, 60, 60)
    remove(orders(dir, 'msgs/index.db'))
    const last = blocks(dir).at(-1) ?? ''
    const recordBytes = readFileSync(last).readUInt16LE(0)
    truncateSync(last, recordBytes + 9)
    expect((await verified(dir)).code).toBe(1)

    truncateSync(last, recordBytes)
    flipText(blocks(dir), 'orders 3 ')
    expect((await stepsFor(dir))[0].losses).toMatchObject([{kind: 'bounded', atMost: 1}, {kind: 'tail'}])
  })

  it.each([
    ['all', false],
    ['by_start_sequence', false],
    ['by_start_time', false],
    ['new', true],
    ['last', true],
    ['last_per_subject', true],
    ['a later policy', true],
  ])('a consumer with the policy %s needs an initial state: %s', async (policy, needsState) => {
    const {dir, stubs} = recorded('NATS', 1)
    configure(orders(dir, 'obs/billing'), 'orders/billing', {deliver_policy: policy})
    const state = orders(dir, 'obs/billing/o.dat')
    flip(state, 0)
    expect(stubs.run((await stepsFor(dir))[0].scripts[0]).code).toBe(0)
    expect(existsSync(state)).toBe(needsState)
  })

  it('cannot bound the loss of an encrypted consumer without a state', async () => {
    const {dir} = recorded('NATS', 1)
    const consumer = orders(dir, 'obs/billing')
    writeFileSync(join(consumer, 'meta.inf'), 'ciphertext')
    writeFileSync(join(consumer, 'meta.sum'), checksumOf('orders/billing', Buffer.from('ciphertext')))
    writeFileSync(join(consumer, 'meta.key'), 'key'.repeat(24))
    remove(join(consumer, 'o.dat'))
    expect((await stepsFor(dir))[0].losses).toMatchObject([{kind: 'unbounded'}])
  })

  it.each([
    ['limits', 'start', []],
    ['interest', 'create-consumer', ['unbounded', 'state']],
  ])("a cluster restores a consumer's configuration, but with %s retention the step is %s", async (retention, id, kinds) => {
    const {dir} = recorded('NATS', 3)
    configure(orders(dir), 'orders', {retention})
    empty(orders(dir, 'obs/billing/meta.inf'))
    const [step] = await stepsFor(dir)
    expect([step.id, step.losses.map(({kind}) => kind)]).toEqual([id, kinds])
  })

  it('does not count on other replicas of a stream whose configuration is lost', async () => {
    const {dir} = recorded('NATS', 3)
    const local = join(dirname(orders(dir)), 'local')
    empty(join(local, 'meta.inf'))
    edit(find(local, /\.blk$/).at(-1) ?? '', bytes => bytes.subarray(0, -9))
    expect((await stepsFor(dir))[0].losses).toMatchObject([{kind: 'tail', log: 'local', from: 60}])
  })

  it.each<[string, (backup: string, stubs: Stubs) => void]>([
    [
      'of another stream',
      backup => edit(join(backup, 'backup.json'), json => `${json}`.replace('"orders"', '"other"')),
    ],
    ['that wal verify rejects', (_, stubs) => stubs.add('chronik', 'exit 1')],
  ])('deletes no stream for a backup %s, even if it was right at first', async (_, spoil) => {
    const {dir, work, stubs} = recorded('NATS', 3)
    flipText(blocks(dir), 'orders 3 ')
    const [first, second] = (await stepsFor(dir))[1].scripts
    const env = {BACKUP: join(work, 'backup'), NATS_URL: 'url'}
    const cluster = new StubCluster(stubs, second)
    expect(stubs.run(first, {env}).code).toBe(0)
    spoil(env.BACKUP, stubs)
    expect(stubs.run(second, {env}).code).toBe(1)
    expect(cluster.takeChanges()).toEqual([])
  })

  it('deletes no stream with a release of nats that cannot restore it', async () => {
    const {dir, work, stubs} = recorded('NATS', 3)
    flipText(blocks(dir), 'orders 3 ')
    const script = (await stepsFor(dir))[1].scripts.join('')
    const cluster = new StubCluster(stubs, script)
    stubs.add('nats', `case $1 in backup) echo 'error: expected command but got "backup"'; exit 1;; esac; echo orders`)
    expect([stubs.run(script, {env: variablesFor('NATS', work)}).code, cluster.takeChanges()]).toEqual([1, []])
  })
})

describe('Kafka', () => {
  const segment = (dir: string, partition: string): string => find(join(dir, partition), /\.log$/)[0]

  it('keeps an emptied replica out of the eligible leaders, even if the removal is interrupted', async () => {
    const {dir, stubs} = recorded('Kafka', 3)
    const marker = join(dir, '.kafka_cleanshutdown')
    flipText([segment(dir, 'pair-0')], 'pair 7')
    // The operator stops the broker only after the check.
    remove(marker)
    const [{scripts}] = await stepsFor(dir)
    writeFileSync(marker, '')
    new StubCluster(stubs, scripts[0]).reset()
    stubs.add('rm', '[ "$1" = -f ] && command -p rm "$@"')
    expect(stubs.run(scripts[0], {env: {BOOTSTRAP: 'address'}}).code).toBe(1)
    expect(existsSync(marker)).toBe(false)
  })

  it.each([
    ['another leader', 'Leader: 1 Replicas: 0,1 Isr: 1', 'Leader: none Replicas: 0 Isr: 0', 0],
    ['no leader', 'Leader: none Replicas: 0,1 Isr: 0', 'Leader: 1 Replicas: 1 Isr: 1', 1],
    ['this broker in its ISR', 'Leader: 1 Replicas: 0,1 Isr: 1,0', 'Leader: 1 Replicas: 1 Isr: 1', 1],
    ['a neighbour without a leader', 'Leader: 1 Replicas: 0,1 Isr: 1', 'Leader: none Replicas: 2,0 Isr: Elr: 0', 1],
  ])('removes a replica only if the cluster is healthy: %s', async (_, pair, other, code) => {
    const {dir, stubs} = recorded('Kafka', 3)
    flipText([segment(dir, 'pair-0')], 'pair 7')
    stubs.add('kafka-topics', `echo Topic: pair Partition: 0 ${pair}; echo Topic: other Partition: 0 ${other}`)
    expect(stubs.run((await stepsFor(dir))[0].scripts[0], {env: {BOOTSTRAP: 'address'}}).code).toBe(code)
  })

  it.each([
    ['Some(AAAAAAAAAAAAAAAAAAAAAQ)', 0],
    ['my-cluster', 0],
    ['two words', 1],
    ['back\\slash', 1],
  ])('writes the cluster ID %s only if the file can hold it', async (CLUSTER_ID, code) => {
    const {dir, stubs} = recorded('Kafka', 1)
    const file = join(dir, 'meta.properties')
    empty(file)
    expect(stubs.run((await stepsFor(dir))[0].scripts[0], {env: {CLUSTER_ID}}).code).toBe(code)
    expect(readFileSync(file, 'utf8').includes(`cluster.id=${CLUSTER_ID}\n`)).toBe(code === 0)
  })

  it.each([
    ['orders-0', ['bounded']],
    ['payments-0', ['bounded', 'unbounded']],
    ['latest-0', ['bounded', 'state']],
  ])('states what a lost batch of %s takes with it', async (partition, kinds) => {
    const {dir} = recorded('Kafka', 1)
    flip(segment(dir, partition), 65)
    const [{id, losses}] = await stepsFor(dir)
    expect([id, losses.map(({kind}) => kind)]).toEqual(['cut-out-damage', kinds])
  })

  it('names the format of meta.properties for ZooKeeper, unless the files show KRaft', async () => {
    const {dir} = recorded('Kafka', 1)
    remove(join(dir, '__cluster_metadata-0'), join(dir, 'bootstrap.checkpoint'))
    const adviceFor = async (properties: string): Promise<string[] | null> => {
      writeFileSync(join(dir, 'meta.properties'), properties)
      return (await stepsFor(dir))[0].text.match(/version=\d/g)
    }
    expect(await adviceFor('version=0\nbroker.id=x\n')).toEqual(['version=0', 'version=1'])
    expect(await adviceFor('version=1\nnode.id=x\n')).toEqual(['version=1'])
  })

  it('has a step for each of two log directories with the same damage', async () => {
    const {dir, work} = recorded('Kafka', 1)
    const copies = ['a', 'b'].map(name => join(work, name, basename(dir)))
    for (const copy of copies) {
      cpSync(dir, copy, {recursive: true})
      flip(join(copy, 'replication-offset-checkpoint'), 0)
    }
    const {files} = await verified(...copies)
    const scripts = files.flatMap(({nextSteps = []}) => nextSteps.map(({commands}) => `${commands}`))
    for (const copy of copies) expect(scripts.some(script => script.includes(copy))).toBe(true)
  })
})

describe('etcd', () => {
  const MEMBERS = 'echo "a1, started, n1, http://p1, http://c1"; echo "b2, started, n2, http://p2, http://c2"'

  it('removes no member while another one is down, although the rest have a quorum', async () => {
    const {dir, work, stubs} = recorded('etcd', 3)
    empty(join(dir, 'member/snap/db'))
    const [script] = (await stepsFor(dir))[0].scripts
    const cluster = new StubCluster(stubs, script)
    edit(join(stubs.dir, 'cluster/member'), own => `${own}d4, started, n4, http://p4, http://c4, false\n`)
    expect([stubs.run(script, {env: variablesFor('etcd', work)}).code, cluster.takeChanges()]).toEqual([1, []])
  })

  it.each([
    ['has every later entry', () => {}, 'remove-newer-snapshots'],
    ['lacks some', (dir: string) => remove(...find(dir, /\.wal$/).slice(0, -1)), 'restore-database'],
  ])('a database before the snapshot, with a WAL that %s', async (_, change, id) => {
    const {dir, work} = recorded('old etcd', 1)
    cpSync(join(work, 'older/early.db'), join(dir, 'member/snap/db'))
    change(dir)
    expect((await stepsFor(dir))[0].id).toBe(id)
  })

  it('replaces no member that the cluster does not list with the given ID, name and URL', async () => {
    const {dir, stubs} = recorded('etcd', 3)
    for (const file of find(dir, /(\.wal|db)$/)) empty(file)
    const step = (await stepsFor(dir)).find(({id}) => id === 'replace-member')
    stubs.add('etcdctl', `case "$*" in *status*) echo 'c1, a1, '; echo 'c2, b2, ';; *) ${MEMBERS};; esac`)
    const env = {ENDPOINTS: 'endpoints', NAME: 'n1', PEER_URLS: 'http://p1'}
    const removals = ['b2', '1', 'a1'].map(MEMBER_ID => {
      stubs.run(step?.scripts[0] ?? '', {env: {...env, MEMBER_ID}})
      return stubs.takeCalls().filter(call => call.includes('remove')).length
    })
    expect(removals).toEqual([0, 0, 1])
  })
})

describe('RabbitMQ', () => {
  it('gives a replaced node the replicas that it had, and no others', async () => {
    const {dir, stubs} = recorded('RabbitMQ', 3)
    flipText(find(dir, /quorum\/.*\.wal$/), 'orders 31 ')
    const script = (await stepsFor(dir))[1].scripts.join('')
    new StubCluster(stubs, script).reset()
    stubs.run(script, {env: {OTHER_NODE: 'n2'}})
    expect(stubs.takeCalls().filter(call => call.startsWith('rabbitmq-queues'))).toEqual([
      'rabbitmq-queues -n n1@localhost add_member -p / orders n1@localhost',
    ])
  })

  it('refuses feature flags with which the node would start without its queues', async () => {
    const {dir, work, stubs} = recorded('RabbitMQ', 1)
    const FLAGS = join(work, 'flags')
    empty(find(dir, /feature_flags$/)[0])
    edit(FLAGS, flags => `${flags}`.replace(/khepri_db,\s*/, ''))
    expect(stubs.run((await stepsFor(dir))[0].scripts[0], {env: {FLAGS}}).code).toBe(1)
  })
})
