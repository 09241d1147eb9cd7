// What an operator meets, for every remedy that has commands: real shells on recorded directories, with stubs for the
// brokers' tools.

import {chmodSync, chownSync, cpSync, existsSync, mkdirSync, readdirSync, rmSync, statSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {afterAll, beforeAll, beforeEach, describe, expect, it} from 'vitest'
import {ChronikError} from '../../../src/base/errors.ts'
import {Home} from '../../helpers/chronik.ts'
import {skipUnlessLinux} from '../../helpers/linux.ts'
import {sampled, sized} from '../../helpers/sized.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import type {Scenario} from './carry-out.ts'
import {ETCD_SCENARIOS, OLD_ETCD_SCENARIOS, YOUNG_ETCD_SCENARIOS} from './etcd.ts'
import {contentsOf, moveBehindLink} from './files.ts'
import {KAFKA_SCENARIOS} from './kafka.ts'
import {NATS_SCENARIOS} from './nats.ts'
import {assumeNoUsers} from './no-users.ts'
import {type PrintedStep, printedSteps} from './printed.ts'
import {RABBITMQ_SCENARIOS} from './rabbitmq.ts'
import {NODE, unpack} from './recorded.ts'
import {give, isRoot, NOBODY, SCRIPTS_NEED_LINUX, type Session, Stubs} from './shell.ts'
import {StubCluster, TOOL_NAMES, variablesFor} from './stub-clusters.ts'

assumeNoUsers()

const SCENARIOS = {
  etcd: ETCD_SCENARIOS,
  'young etcd': YOUNG_ETCD_SCENARIOS,
  'old etcd': OLD_ETCD_SCENARIOS.slice(0, 1),
  NATS: NATS_SCENARIOS,
  Kafka: KAFKA_SCENARIOS,
  RabbitMQ: RABBITMQ_SCENARIOS,
}
/** A script can tell a wrong value of these without the cluster. */
const CHECKED_VARIABLES = ['BACKUP', 'FLAGS']

/** One scenario for each broker and step. These steps have other commands or checks in a cluster. */
const ALL_CASES = Object.entries(SCENARIOS).flatMap(([broker, scenarios]) => {
  const byStep = new Map<string, Scenario>()
  for (const one of scenarios.toReversed()) {
    const id = one.steps.at(-1)
    byStep.set(/^(restore-stream|remove-quorum-state|truncate-wal)$/.test(`${id}`) ? `${id} ${one.size}` : `${id}`, one)
  }
  return [...byStep.values()].map(scenario => ({broker, ...scenario, id: scenario.steps.at(-1)}))
})
/** This step has two parts, a variable that it checks, and a tool that changes the cluster. */
const RESTORE = ALL_CASES.filter(({id, size}) => id === 'restore-stream' && size === 3)
const CASES = sized<readonly (typeof ALL_CASES)[number][]>({ci: RESTORE, long: sampled(ALL_CASES)})

skipUnlessLinux(SCRIPTS_NEED_LINUX)

const home = new Home()
beforeAll(() => chmodSync(home.dir, 0o755))
afterAll(() => home.remove())

describe.each(CASES)('$broker with $size nodes, $id', ({broker, size, steps, damage, id}) => {
  let work: string
  let dir: string
  let damaged: Record<string, string>
  let step: PrintedStep
  let stubs: Stubs
  let cluster: StubCluster
  let env: Record<string, string>

  const print = async (): Promise<PrintedStep> => (await printedSteps(dir))[steps.length - 1]
  const run = (session: Session = {}, script = step.scripts.join('')) =>
    stubs.run(script, {...session, env: {...env, ...session.env}})

  function expectRefusal(session: Session, contents = damaged, script?: string): void {
    const {code, stderr} = run(session, script)
    expect([code, cluster.takeChanges()], JSON.stringify(session)).toEqual([1, []])
    expect(stderr).not.toBe('')
    expect(contentsOf(dir)).toEqual(contents)
  }

  beforeAll(async () => {
    work = tempDir(home.dir)
    dir = join(work, NODE)
    unpack({broker, size}, work)
    chmodSync(work, 0o755)
    damage(dir)
    cpSync(dir, join(work, 'damaged'), {recursive: true})
    damaged = contentsOf(dir)
    step = await print()
    expect(step.id).toBe(id)
    stubs = new Stubs(work)
    cluster = new StubCluster(stubs, step.scripts.join(''))
    env = variablesFor(broker, work)
  })
  beforeEach(() => {
    rmSync(dirname(dir), {recursive: true})
    cpSync(join(work, 'damaged'), dir, {recursive: true})
    cluster.reset()
  })

  it('does nothing with a mistyped variable, or a wrong place for the copy', () => {
    for (const name of Object.keys(env).filter(one => step.scripts[0].includes(`\${${one}-}`))) {
      expectRefusal({env: {[name]: undefined}})
      if (CHECKED_VARIABLES.includes(name)) expectRefusal({env: {[name]: `${env[name]}x`}})
    }
    for (const COPY of [join(dir, 'copy'), join(work, 'absent/copy'), work]) expectRefusal({env: {COPY}})
    expect(readdirSync(dirname(dir))).toHaveLength(1)
  })

  it('does nothing if the disk fills during the copy, or has no room for it', () => {
    // The limit stops the first file of more than 512 bytes.
    expectRefusal({}, damaged, `trap '' XFSZ; ulimit -f 1\n${step.scripts.join('')}`)
    expectRefusal({}, damaged, `df() { echo disk 1000 990 10; }; cp() { exit 2; }\n${step.scripts.join('')}`)
    expect(readdirSync(dirname(dir))).toHaveLength(1)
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
    cluster.reset()
    expect(run({}, next.scripts[0]).code).toBe(0)
    expect(contentsOf(dir), next.id).toEqual(repaired)
  })

  it('does nothing if a tool fails, or the cluster that it relies on is down', () => {
    if (!TOOL_NAMES.some(tool => step.scripts[0].includes(`command -v ${tool} `))) return
    // The second part of a script needs a node that has started, so the first cannot test what only that needs.
    const isOnlyLater = step.scripts.length > 1 && !/replace-node/.test(`${id}`)
    const isLocal = broker.includes('etcd') && id?.startsWith('restore')
    if (isOnlyLater) expect(run({}, step.scripts[0]).code).toBe(0)
    const before = contentsOf(dir)
    cluster.goDown()
    if (!isLocal) expectRefusal({}, before)
    for (const tool of TOOL_NAMES) stubs.add(tool, 'exit 1')
    expectRefusal({}, before)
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
    cluster.reset()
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

    it('keeps their owner if root runs it', () => {
      give(dir)
      expect(run().code).toBe(0)
      expect([...new Set([...owners(dir), ...owners(`${dir}.copy`)])]).toEqual([`${NOBODY}:${NOBODY}`])
    })

    it('needs no right to read lost+found, nor to write beside the directory if COPY names another place', async () => {
      const spare = join(dirname(dir), 'spare')
      mkdirSync(spare)
      if (broker !== 'Kafka') mkdirSync(join(dir, 'lost+found'), 0o700)
      give(...readdirSync(dir).flatMap(name => (name in damaged ? join(dir, name) : [])))
      chownSync(dir, NOBODY, NOBODY)
      give(spare, stubs.dir, ...[env.BACKUP, env.FLAGS].filter(path => existsSync(path)))
      const script = (await print()).scripts.join('')
      expectRefusal({uid: NOBODY}, contentsOf(dir), script)
      const {code, stderr} = run({uid: NOBODY, env: {COPY: join(spare, 'copy')}}, script)
      expect(code, stderr).toBe(0)
      expect(contentsOf(join(spare, 'copy'))).toMatchObject(damaged)
    })
  })
})
