// What an operator meets, for every remedy that has commands: real shells on recorded directories, with stubs for the
// brokers' tools.
import {execFileSync} from 'node:child_process'
import {chmodSync, cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {afterAll, beforeAll, beforeEach, describe, expect, it} from 'vitest'
import {ChronikError} from '../../src/base/errors.ts'
import {CLUSTER_ID} from '../engines/kafka/disk/broker.ts'
import {Home} from '../helpers/chronik.ts'
import type {Scenario} from './carry-out.ts'
import {ETCD_SCENARIOS, YOUNG_ETCD_SCENARIOS} from './etcd.ts'
import {contentsOf, moveBehindLink} from './files.ts'
import {KAFKA_SCENARIOS} from './kafka.ts'
import {NATS_SCENARIOS} from './nats.ts'
import {type PrintedStep, printedSteps} from './printed.ts'
import {RABBITMQ_SCENARIOS} from './rabbitmq.ts'
import {NODE, unpack} from './recorded.ts'
import {isRoot, NOBODY, type Session, Stubs} from './shell.ts'

const SCENARIOS = {
  etcd: ETCD_SCENARIOS,
  'young etcd': YOUNG_ETCD_SCENARIOS,
  NATS: NATS_SCENARIOS,
  Kafka: KAFKA_SCENARIOS,
  RabbitMQ: RABBITMQ_SCENARIOS,
}
const TOOLS = ['chronik', 'etcdctl', 'nats', 'rabbitmq-queues', 'rabbitmqctl']
const ETCDUTL = `while [ "$1" != --data-dir ]; do shift; done
mkdir -p "$2/member/wal" "$2/member/snap" && echo new > "$2/member/snap/db" && echo new > "$2/member/wal/0.wal"`
/** A script can tell a wrong value of these without the cluster. */
const CHECKED_VARIABLES = ['BACKUP', 'FLAGS', 'CLUSTER_ID']

/** One scenario for each broker and step. Only the restore of a stream has other commands in a cluster. */
const CASES = Object.entries(SCENARIOS).flatMap(([broker, scenarios]) => {
  const byStep = new Map<string, Scenario>()
  for (const one of scenarios.toReversed()) {
    const id = one.steps.at(-1)
    byStep.set(id === 'restore-stream' ? `${id} ${one.size}` : `${id}`, one)
  }
  return [...byStep.values()].map(scenario => ({broker, ...scenario, id: scenario.steps.at(-1)}))
})

const home = new Home()
beforeAll(() => chmodSync(home.dir, 0o755))
afterAll(() => home.remove())

describe.each(CASES)('$broker with $size nodes, $id', ({broker, size, steps, damage, id}) => {
  let work: string
  let dir: string
  let damaged: Record<string, string>
  let step: PrintedStep
  let stubs: Stubs
  let env: Record<string, string>

  const print = async (): Promise<PrintedStep> => (await printedSteps(dir))[steps.length - 1]
  const run = (session: Session = {}, script = step.scripts.join('')) =>
    stubs.run(script, {...session, env: {...env, ...session.env}})
  /** The check of a backup changes nothing. */
  const changingCalls = (): string[] => stubs.takeCalls().filter(call => !call.startsWith('chronik '))

  function expectRefusal(session: Session, contents = damaged, script?: string): void {
    const {code, stderr} = run(session, script)
    expect([code, changingCalls()], JSON.stringify(session)).toEqual([1, []])
    expect(stderr).not.toBe('')
    expect(contentsOf(dir)).toEqual(contents)
  }

  beforeAll(async () => {
    work = mkdtempSync(join(home.dir, 'case-'))
    dir = join(work, NODE)
    unpack({broker, size}, work)
    chmodSync(work, 0o755)
    damage(dir)
    cpSync(dir, join(work, 'damaged'), {recursive: true})
    damaged = contentsOf(dir)
    step = await print()
    expect(step.id).toBe(id)
    stubs = new Stubs(work)
    env = {
      BACKUP: join(work, broker === 'NATS' ? 'backup' : 'backup.db'),
      CLUSTER_ID,
      ENDPOINTS: 'endpoints',
      FLAGS: join(work, 'flags'),
      NATS_URL: 'url',
      OTHER_NODE: 'n2',
    }
  })
  beforeEach(() => {
    rmSync(dirname(dir), {recursive: true})
    cpSync(join(work, 'damaged'), dir, {recursive: true})
    for (const tool of TOOLS) stubs.add(tool)
    stubs.add('etcdutl', ETCDUTL)
    stubs.takeCalls()
  })
  afterAll(() => rmSync(work, {recursive: true}))

  it('does nothing with a mistyped variable, or a wrong place for the copy', () => {
    for (const name of Object.keys(env).filter(one => step.scripts[0].includes(`\${${one}-}`))) {
      expectRefusal({env: {[name]: undefined}})
      if (CHECKED_VARIABLES.includes(name)) expectRefusal({env: {[name]: `${env[name]}x`}})
    }
    for (const COPY of [join(dir, 'copy'), join(work, 'absent/copy'), work]) expectRefusal({env: {COPY}})
    expect(readdirSync(dirname(dir))).toHaveLength(1)
  })

  it('does nothing if the disk fills during the copy, nor at the second attempt', () => {
    // The limit stops the first file of more than 512 bytes.
    expectRefusal({}, damaged, `trap '' XFSZ; ulimit -f 1\n${step.scripts.join('')}`)
    expect(existsSync(`${dir}.copy`)).toBe(true)
    expectRefusal({})
    expect(run({env: {COPY: `${dir}.new`}}).code).toBe(0)
    expect(contentsOf(`${dir}.new`)).toEqual(damaged)
  })

  it('is not repeated once it has changed the files', async () => {
    expect(run().code).toBe(0)
    const repaired = contentsOf(dir)
    stubs.takeCalls()
    expectRefusal({}, repaired)
    if (JSON.stringify(repaired) === JSON.stringify(damaged)) return
    expectRefusal({env: {COPY: `${dir}.new`}}, repaired)

    // An empty directory is unsupported, and so has no step either.
    const [next] = await printedSteps(dir).catch(error => (error instanceof ChronikError ? [] : Promise.reject(error)))
    // The stubs restore nothing, and a loss that a step has stated may still be reported.
    if (!next || id?.startsWith('restore') || next.id === 'start-without') return
    expect(next.scripts, next.id).not.toEqual([])
    expect(run({}, next.scripts[0]).code).toBe(0)
    expect(contentsOf(dir), next.id).toEqual(repaired)
  })

  it('calls no other tool after one has failed', () => {
    for (const tool of [...TOOLS, 'etcdutl']) stubs.add(tool, 'exit 1')
    const {code} = run()
    const calls = changingCalls()
    expect(calls.length, `${calls}`).toBeLessThanOrEqual(1)
    if (calls.length > 0) expect(code).toBe(1)
    if (/^(etcd|rabbitmqctl)/.test(calls[0] ?? '')) expect(contentsOf(dir)).toEqual(damaged)
  })

  it('does the same if every file and directory is a link, and copies what they lead to', async () => {
    expect(run({env: {COPY: `${dir}.plain`}}).code).toBe(0)
    const repaired = contentsOf(dir)
    rmSync(dir, {recursive: true})
    cpSync(join(work, 'damaged'), dir, {recursive: true})
    const disk = join(dirname(dir), 'other disk')
    mkdirSync(disk)
    const deepestFirst = Object.keys(damaged).sort().reverse()
    for (const [i, name] of deepestFirst.entries()) moveBehindLink(join(dir, name), join(disk, `${i}`))

    const linked = await print()
    expect([linked.id, linked.losses]).toEqual([id, step.losses])
    expect(run({}, linked.scripts.join(''))).toMatchObject({code: 0})
    expect(contentsOf(dir)).toEqual(repaired)
    expect(contentsOf(`${dir}.copy`)).toEqual(damaged)
  })

  describe.skipIf(!isRoot)('for files of another user (skipped unless root)', () => {
    const owners = (root: string): Set<string> =>
      new Set(
        Object.keys(contentsOf(root))
          .map(name => statSync(join(root, name)))
          .map(({uid, gid}) => `${uid}:${gid}`),
      )
    const give = (...paths: string[]): void => void execFileSync('chown', ['-R', `${NOBODY}:${NOBODY}`, ...paths])

    it('keeps their owner if root runs it', () => {
      give(dir)
      expect(run().code).toBe(0)
      expect([...new Set([...owners(dir), ...owners(`${dir}.copy`)])]).toEqual([`${NOBODY}:${NOBODY}`])
    })

    it('needs no right to write beside the directory, if COPY names another place', () => {
      const spare = join(dirname(dir), 'spare')
      mkdirSync(spare)
      give(dir, spare, stubs.dir, ...[env.BACKUP, env.FLAGS].filter(path => existsSync(path)))
      expectRefusal({uid: NOBODY})
      expect(run({uid: NOBODY, env: {COPY: join(spare, 'copy')}})).toMatchObject({code: 0})
      expect(contentsOf(join(spare, 'copy'))).toEqual(damaged)
    })
  })
})
