// Carries out the steps of `wal verify` on real brokers, and compares what survives with the stated loss.

import {cpSync, existsSync, rmSync} from 'node:fs'
import {basename, dirname, join} from 'node:path'
import {afterAll, afterEach, beforeAll, describe, expect, it, vi} from 'vitest'
import {ChronikError} from '../../../src/base/errors.ts'
import type {Loss} from '../../../src/engines/api.ts'
import {NOT_READ} from '../../../src/engines/disk/left-out.ts'
import {applyDamage, damageCases, nameOf} from '../../helpers/damage-cases.ts'
import {sampledTests} from '../../helpers/sampled-tests.ts'
import {sampled} from '../../helpers/sized.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {contentsOf} from './files.ts'
import {type PrintedStep, printedSteps, runScript, verified} from './printed.ts'
import {record} from './recorded.ts'
import {describeRepetition} from './repetition.ts'
import {TOOL_NAMES} from './stub-clusters.ts'

const PATIENTLY = {timeout: 150_000, interval: 250}
const MINUTES = 60_000

export type Size = 1 | 3

/** Real nodes on loopback. The first one gets the damage. */
export interface Deployment {
  readonly dirs: readonly string[]
  /** The tools on PATH, and the variables that the steps name. */
  readonly env: Record<string, string>
  /** Returns the acknowledged records, and copies the first directory to `older` on the way. */
  write(older: string): Promise<string[]>
  /** Meets the condition of the step, which is usually that the other nodes run. */
  prepare(step: PrintedStep): Promise<void>
  /** Starts the first node, and does what the step says in words. */
  start(step: PrintedStep): Promise<void>
  /** Stops the leader, starts the first node, lets the other two elect one, and starts the former leader again. */
  startWithoutLeader(step: PrintedStep): Promise<void>
  /** Does what the step says in words, after the last command. */
  finish?(step: PrintedStep): Promise<void>
  /** What the first node has, once it also accepts a write. */
  read(): Promise<string[]>
  /** Whether an unbounded loss includes this record. */
  includes(loss: Loss, record: string): boolean
  stop(): Promise<void>
  close?(): Promise<void>
  kindOf?(file: string): string | undefined
}

export interface Scenario {
  name: string
  size: Size
  /** The ids of all printed steps, up to the one that is carried out. */
  steps: string[]
  damage(dir: string): unknown
  /** The exact number of lost records, where it is less than all that the step allows. Default: 0. */
  lost?: number | 'as stated'
  /** The leader fails between the commands and the start of the first node. */
  losesLeader?: boolean
  /** The files still show the loss after the node has run, so `wal verify` must not exit 0 then. */
  staysReported?: boolean
}

interface Suite {
  broker: string
  scenarios: readonly Scenario[]
  deploy(dirs: string[], work: string): Promise<Deployment>
  /** By size, the number of random cases. */
  cases: Partial<Record<Size, number>>
}

/** `CHRONIK_DAMAGE_SEED` and `CHRONIK_DAMAGE_CASES` change the random cases. */
export function describeRemedies({broker, scenarios, deploy, cases}: Suite): void {
  describeRepetition(broker, scenarios)
  describe.each<[string, Size]>([
    ['one node', 1],
    ['cluster', 3],
  ])(`${broker}, %s`, {timeout: 5 * MINUTES}, (title, size) => {
    const ofSize = scenarios.filter(one => one.size === size)
    let work: string
    let nodes: Deployment
    let records: string[]
    const saved = (dir: string): string => join(work, 'saved', basename(dirname(dir)))

    beforeAll(async () => {
      work = tempDir()
      // A shell needs quotes for these. RabbitMQ's start hangs on an apostrophe.
      const dirs = Array.from({length: size}, (_, i) => join(work, `n${i + 1}`, 'the data'))
      nodes = await deploy(dirs, work)
      try {
        records = await nodes.write(join(work, 'older'))
      } finally {
        await nodes.stop()
      }
      for (const dir of dirs) cpSync(dir, saved(dir), {recursive: true})
      record({broker, size}, dirs[0], work)
    }, 20 * MINUTES)
    afterEach(() => nodes.stop())
    afterAll(async () => {
      await nodes?.close?.()
    })

    async function damaged(damage: Scenario['damage']): Promise<PrintedStep[]> {
      await nodes.stop()
      for (const dir of nodes.dirs) {
        rmSync(dirname(dir), {recursive: true})
        cpSync(saved(dir), dir, {recursive: true})
      }
      damage(nodes.dirs[0])
      return printedSteps(nodes.dirs[0])
    }

    /**
     * Each change of the cluster takes effect, but is reported as failed the first time, like a request that times out.
     * A script also refuses until the other nodes are healthy.
     */
    async function pasteUntilDone(script: string): Promise<void> {
      const failed = tempDir(work)
      const prelude = `sleep() { :; }
      flaky() {
        command "$@" || return
        echo "$*" | grep -Eq ' (member (add|remove)|restore|stream (add|rm)|[a-z]+_member|forget_[a-z_]+|join_cluster) ' &&
          ! echo "$*" | grep -q -e --help || return 0
        ! mkdir '${failed}'/"$(echo "$*" | cksum)" 2> /dev/null
      }\n${TOOL_NAMES.map(tool => `alias ${tool}='flaky ${tool}'\n`).join('')}`
      await vi.waitFor(() => runScript(`${prelude}${script}`, env()), PATIENTLY)
    }

    /** Other tests run servers, whose configurations may be gone. */
    const env = () => ({...nodes.env, NODE_IS_STOPPED: 'yes'})

    /** Returns the number of lost records. */
    async function carryOut(step: PrintedStep, name: string, losesLeader = false): Promise<number> {
      const [stopped, started] = step.scripts
      const before = contentsOf(nodes.dirs[0])
      await nodes.prepare(step)
      await pasteUntilDone(stopped)
      expect(contentsOf(`${nodes.dirs[0]}.copy`)).toEqual(before)
      await (losesLeader ? nodes.startWithoutLeader(step) : nodes.start(step))
      if (started) await pasteUntilDone(started)
      await nodes.finish?.(step)
      const found = new Set(await nodes.read())
      const lost = records.filter(record => !found.has(record))
      const kept = `${records.length - lost.length} of ${records.length} kept`
      console.log(`${broker}, ${title} | ${name} | ${step.id} | ${kept}`)
      const allowed = step.losses.reduce((sum, loss) => sum + (loss.kind === 'bounded' ? loss.atMost : 0), 0)
      const others = lost.filter(one => !step.losses.some(loss => nodes.includes(loss, one)))
      expect(others.length, `${others.slice(0, 5)} beyond ${JSON.stringify(step.losses)}`).toBeLessThanOrEqual(allowed)
      return lost.length
    }

    const slow = sampledTests()

    it('reads every file of an intact node, and has no step for it', async () => {
      const {code, files} = await verified(saved(nodes.dirs[0]))
      expect(files.filter(({summary}) => summary === NOT_READ)).toEqual([])
      expect([code, files[0].nextSteps]).toEqual([0, undefined])
    })

    slow('refuses a step while the node runs', async () => {
      const [{damage}] = ofSize
      const [step] = await damaged(damage)
      await damaged(() => {})
      await nodes.prepare(step)
      await nodes.start(step)
      await nodes.read()
      await expect(runScript(step.scripts[0], env())).rejects.toMatchObject({stderr: expect.stringMatching(/: \d+/)})
      expect(existsSync(`${nodes.dirs[0]}.copy`)).toBe(false)
    })

    it.each(sampled(ofSize).map(one => [`${one.steps.at(-1)}: ${one.name}`, one] as const))('%s', async (_, {
      name,
      steps,
      damage,
      lost = 0,
      losesLeader,
      staysReported,
    }) => {
      const printed = (await damaged(damage)).slice(0, steps.length)
      expect(printed.map(({id}) => id)).toEqual(steps)
      const found = await carryOut(printed[steps.length - 1], name, losesLeader)
      if (lost !== 'as stated') expect(found).toBe(lost)
      if (!staysReported) return
      await nodes.stop()
      expect((await verified(nodes.dirs[0])).code).not.toBe(0)
    })

    // A skipped test would make the part incomplete.
    if (!cases[size]) return
    slow(
      'random damage',
      async () => {
        const {CHRONIK_DAMAGE_SEED: seed = 'remedies', CHRONIK_DAMAGE_CASES: count = cases[size]} = process.env
        const dirs = {intact: saved(nodes.dirs[0]), older: join(work, 'older')}
        const tally = {cases: 0, 'without a step': 0, 'in words': 0, 'carried out': 0, failed: 0}
        for (const one of damageCases(dirs, {seed, count: Number(count), kindOf: nodes.kindOf})) {
          tally.cases++
          const [step] = await damaged(dir => applyDamage(dir, dirs.older, one)).catch(error => {
            if (error instanceof ChronikError) return []
            throw error
          })
          // Damage can hide that a node is the only one. The step then names its condition, which does not hold here.
          const needsPeers = size === 1 && step?.id === 'replace-node'
          if (!step?.scripts.length || needsPeers) {
            tally[step ? 'in words' : 'without a step']++
            continue
          }
          const failure = await carryOut(step, nameOf(one)).then(() => undefined, String)
          tally[failure ? 'failed' : 'carried out']++
          expect.soft(failure, `${nameOf(one)}: ${step.id}`).toBeUndefined()
        }
        console.log(`${broker}, ${title}: ${JSON.stringify(tally)}`)
        expect(tally['carried out']).toBeGreaterThan(0)
      },
      20 * MINUTES,
    )
  })
}

/** Like `vi.waitFor`, but it ends at once if the node has exited. */
export async function whileRunning<T>(
  node: {hasExited(): boolean; output(): string},
  get: () => Promise<T>,
): Promise<T> {
  const result = await vi
    .waitFor(async () => (node.hasExited() ? undefined : {value: await get()}), PATIENTLY)
    .catch(error => {
      throw new Error(`${error}\n${node.output().slice(-3_000)}`)
    })
  if (!result) throw new Error(`The node has exited: ${node.output().slice(-3_000)}`)
  return result.value
}
