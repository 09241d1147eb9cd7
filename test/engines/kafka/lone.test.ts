import {readFileSync, rmSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {fileURLToPath} from 'node:url'
import {beforeEach, describe, expect, it, onTestFinished} from 'vitest'
import {raiseHighWatermarks, readBeforeStart, readLogs} from '../../../src/engines/kafka/lone/disk.ts'
import {Progress} from '../../../src/engines/kafka/lone/progress.ts'
import {loneProperties, removesRecords} from '../../../src/engines/kafka/lone/settings.ts'
import {memberJvm, type NodeEvent, SharedJvm} from '../../../src/engines/kafka/warm-jvm.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {volumeNode} from '../../helpers/volume-node.ts'

const STARTED = {event: 'started', text: ''} as const
const CHECKED = 'DEBUG Log cleanup completed. 0 files deleted in 0 seconds (LogManager)'
const TASK_FAILED = "ERROR Uncaught exception in scheduled task 'kafka-log-retention' (KafkaScheduler)"
const RECOVERED = [STARTED, CHECKED, CHECKED]

function after(events: ReadonlyArray<string | NodeEvent>): Progress {
  const progress = new Progress({isBroker: true})
  for (const one of events) progress.take(typeof one === 'string' ? {event: 'log', text: one} : one)
  return progress
}

describe("a lone Kafka node's start", () => {
  it.each<[string, Array<string | NodeEvent>, string | undefined]>([
    ['retention has run', RECOVERED, undefined],
    ['retention has run only before its end', [CHECKED, CHECKED, STARTED], 'not applicable'],
    ['no end', [], 'unavailable'],
    ['a rebuilt index', ['ERROR Could not find offset index file (LogLoader)', ...RECOVERED], undefined],
    ['a task that fails early', [TASK_FAILED, ...RECOVERED], undefined],
    ['a task that keeps failing', [STARTED, TASK_FAILED], 'exit'],
    ['an offline directory', ['ERROR Error while reading (LogDirFailureChannel)', ...RECOVERED], 'exit'],
    ['a halt', [{event: 'exit', text: '1'}], 'exit'],
    ['a port in use', ['Caused by: Address already in use', {event: 'exit', text: '1'}], 'not applicable'],
    ['the death of the JVM', [{event: 'lost', text: ''}], 'not applicable'],
  ])('%s', (_, events, result) => {
    expect(after(events).failure()?.result).toBe(result)
  })
})

describe("a lone Kafka node's settings and disk", () => {
  let dir: string
  beforeEach(() => {
    dir = tempDir()
  })

  it("keeps the user's settings, but has a listener on loopback that no peer has", async () => {
    const node = await volumeNode(dir, {'flush.messages': '1', listeners: 'SSL://:9092'})
    expect(loneProperties(node, '4.4.0')).toMatchObject({
      'log.flush.interval.messages': '1',
      listeners: `ALONE://${node.listen.client},CONTROLLER://${node.listen.peer}`,
      'inter.broker.listener.name': 'ALONE',
    })
  })

  it.each([
    ['retention.ms', '1000', true],
    ['retention.ms', '-1', false],
    ['retention.ms', '604800000', false],
    ['retention.bytes', '4096', true],
    ['cleanup.policy', 'compact,delete', true],
  ])('%s=%s removes records: %s', (name, value, removes) => {
    expect(removesRecords(asked => (asked === name ? [value] : []))).toBe(removes)
  })

  it('raises the high watermarks, unless their file is damaged', async () => {
    await volumeNode(dir)
    const path = join(dir, 'replication-offset-checkpoint')
    raiseHighWatermarks(dir)
    expect(readFileSync(path, 'utf8')).toContain(`orders 0 ${Number.MAX_SAFE_INTEGER}\n`)
    writeFileSync(path, '\0')
    raiseHighWatermarks(dir)
    expect(readFileSync(path, 'utf8')).toBe('\0')
  })

  it('has the recovered epoch, the lasting records, and an end once a deletion is checkpointed', async () => {
    await volumeNode(dir)
    const progress = after([
      'INFO [RaftManager id=1] Completed transition to UnattachedState(epoch=2, votedKey=Optional.empty) from null',
      'INFO [RaftManager id=1] Completed transition to CandidateState(epoch=3) from UnattachedState(epoch=2)',
      `INFO Completed load of Log(dir=${dir}/orders-0, topic=orders, partition=0, logStartOffset=28, logEndOffset=30)`,
    ])
    const read = async (): Promise<Record<string, object>> => {
      const logs = (await readLogs(dir, readBeforeStart(dir), progress)) ?? []
      return Object.fromEntries(logs.map(log => [log.name.split('/')[0], {records: undefined, ...log}]))
    }
    expect(await read()).toMatchObject({
      __cluster_metadata: {term: 2, vote: undefined},
      __consumer_offsets: {records: undefined},
      latest: {records: undefined},
      orders: {end: undefined, records: [{offset: 28}, {offset: 29}]},
    })
    writeFileSync(join(dir, 'log-start-offset-checkpoint'), '0\n1\norders 0 28\n')
    rmSync(join(dir, '__cluster_metadata-0/quorum-state'))
    expect(await read()).toMatchObject({__cluster_metadata: {vote: null}, orders: {end: 30}})
  })
})

describe('the JVM of lone Kafka nodes', () => {
  function fakeJvm(script: string): SharedJvm {
    const jvm = new SharedJvm({command: 'sh', args: ['-c', script], env: process.env})
    onTestFinished(() => jvm.close())
    return jvm
  }

  it('has a jar that was built from the present source', () => {
    const read = (name: string): Buffer => readFileSync(new URL(`../../../java/${name}`, import.meta.url))
    expect(read('warm-nodes.jar').includes(read('WarmNodes.java'))).toBe(true)
  })

  it('is not usable if its program does not run', async () => {
    expect(await fakeJvm('exit 1').isUsable()).toBe(false)
  })

  it('is replaced after a leak, once its other nodes have stopped', async () => {
    const jvm = fakeJvm(`echo '0 ready '; while read id verb _; do case $id$verb in
      *start) echo "$id log $$";; 1stop) echo '1 leaked ';; *) echo "$id stopped ";; esac; done`)
    const events: NodeEvent[] = []
    const start = (): ReturnType<SharedJvm['start']> => jvm.start('', event => events.push(event))
    const leaking = await start()
    await expect.poll(() => events.length, {timeout: 30_000}).toBe(1)
    const [other, stopped] = [await start(), leaking?.()]
    await expect.poll(() => events.length, {timeout: 30_000}).toBe(2)
    await Promise.all([stopped, other?.()])
    expect(() => process.kill(Number(events[0].text), 0)).toThrow()
    await start()
    await expect.poll(() => events.length, {timeout: 30_000}).toBe(3)
    expect(events.map(({event, text}) => event === 'log' && text === events[0].text)).toEqual([true, true, false])
  })
})

describe('the JVM of a member of a cluster', () => {
  it.each([
    ['stops', 'stop) echo "$id stopped ";;', 'SIGKILL', true],
    ['leaks', 'stop) echo "$id leaked ";;', 'SIGKILL', false],
    ['halts while it stops', 'stop) exit 1;;', 'SIGKILL', false],
    ['halts by itself', 'start) exit 1;;', 'exit 1', false],
  ])('whose node %s', async (_, reaction, how, isUsable) => {
    const script = `echo '0 ready '; while read id verb _; do case $verb in ${reaction} esac; done`
    const jvm = memberJvm({command: 'sh', args: ['-c', script], env: process.env}, fileURLToPath(import.meta.url))
    onTestFinished(() => jvm.kill())
    const run = jvm.run('node.log')
    if (reaction.startsWith('stop')) run.stop()
    expect([await run.ended, jvm.isUsable()]).toEqual([how, isUsable])
    if (!isUsable) expect(() => process.kill(jvm.pid as number, 0)).toThrow()
  })
})
