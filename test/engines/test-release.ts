// Runs each kind of test briefly on one release. Each must reach verdicts, and may fail only for a known bug.
import {existsSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterEach, beforeEach, describe, expect, it} from 'vitest'
import type {OpenItem} from '../../src/base/contracts/work.ts'
import {EXIT} from '../../src/base/errors.ts'
import {isOfCrash, patternOf} from '../../src/checks/accepted-findings.ts'
import type {StoredReport, StoredVerdict} from '../../src/report/stored-form.ts'
import type {FindingSummary} from '../../src/run/explore/finding.ts'
import {BrokerHome} from '../helpers/broker-home.ts'
import {expectIntact} from '../helpers/intact-files.ts'
import {sampled} from '../helpers/sized.ts'

const MINUTES = 60_000

/** A bug of the release. */
export interface KnownBug {
  /** Its id in docs/findings.md, or its upstream report. */
  name: string
  /** `logs`: the output of the run's nodes. */
  explains(failure: StoredVerdict, run: {failures: readonly StoredVerdict[]; logs: string}): boolean
}

/** A bug that the crash search finds. The search itself labels it only in the release that docs/findings.md names. */
export function crashBug(name: string, pattern: string, file: RegExp): KnownBug {
  return {
    name,
    explains: ({signature}) =>
      signature !== undefined &&
      isOfCrash(signature) &&
      patternOf(signature) === pattern &&
      file.test(signature.file ?? ''),
  }
}

export interface Release {
  /** Installs it, and returns the flags that select it. */
  install(): Promise<string>
  /** Enough time for a crash search to check its first states, also on a busy machine. */
  searchFor: string
  bugs: readonly KnownBug[]
  /** Does a known bug explain that a running node's term and vote differ from those on its disk? */
  explainsHardState?(row: HardStateRow): boolean
}

interface HardStateRow {
  disk: {term: number}
  live: {term: number}
  verdict: string
}

export function testRelease(name: string, {install, searchFor, bugs, explainsHardState}: Release): void {
  describe(name, {timeout: 10 * MINUTES}, () => {
    let home: BrokerHome
    let engine: string
    beforeEach(async () => {
      engine ??= await install()
      home = new BrokerHome()
    }, 20 * MINUTES)
    afterEach(() => home.remove())

    function runIn(dir: string) {
      const report: StoredReport = JSON.parse(readFileSync(join(dir, 'report.json'), 'utf8'))
      const failures = checksOf(report).filter(check => check.result === 'fail')
      const run = {failures, logs: logsIn(dir)}
      return {report, failures, unexplained: failures.filter(one => !bugs.some(bug => bug.explains(one, run)))}
    }

    /** Runs a suite, and expects that known bugs explain its failures, and that only its limits leave work open. */
    async function verify(suite: string): Promise<StoredReport> {
      const out = join(home.dir, 'run')
      const {code, stdout, stderr} = await home.run(`verify ${suite} ${engine} --seed 1 --out ${out}`.split(' '))
      const output = stdout + stderr
      const {report, failures, unexplained} = runIn(out)
      expect(report.error, output).toBeUndefined()
      expect(unexplained.map(titleOf), output).toEqual([])
      // A failure ends the work on its state. With --fail-fast, later differences are not investigated either.
      const isCutShort = ({kind, reason}: OpenItem): boolean =>
        reason === 'out of time' || ((kind === 'difference' || reason === 'after a failure') && failures.length > 0)
      const {open = []} = report
      expect(
        open.filter(item => !isCutShort(item)),
        output,
      ).toEqual([])
      expect(code, output).toBe(failures.length > 0 ? EXIT.failed : open.length > 0 ? EXIT.unknown : EXIT.ok)
      return report
    }

    const judges = (suite: string, fault: string) => async (): Promise<void> => {
      const report = await verify(`${suite} --brief`)
      expect(report.faults).toContain(fault)
      expect(report.records?.acknowledged).toBeGreaterThan(0)
    }

    async function changesLeader(): Promise<void> {
      const {rapidFaults} = await verify('raft --leader-changes 2')
      expect(rapidFaults?.leaderChanges).toBeGreaterThanOrEqual(2)
    }

    async function comparesRestarts(): Promise<void> {
      // An old release has many such bugs. The seed decides the first, and the machine's speed how many are found.
      const report = await verify(`restart --for ${searchFor} --jobs 1 --fail-fast`)
      const counts = checksOf(report).findLast(check => check.restartCounts)?.restartCounts
      expect(counts?.comparisons).toBeGreaterThan(0)
    }

    async function checksCrashStates(): Promise<void> {
      const {coverage} = await verify(`crash-points --for ${searchFor}`)
      expect(coverage?.states).toBeGreaterThan(0)
    }

    async function explores(): Promise<void> {
      const search = '--for 30s --runs 1 --seed 1 --faults kill --workloads none --shrink-for 0s --replays 1'
      const {stdout, stderr} = await home.run(`explore ${engine} ${search} --json`.split(' '))
      const {findings, incidents, runs} = JSON.parse(stdout)
      for (const {runDirs, text} of findings as FindingSummary[]) {
        // The later failures of a run are the consequences of its first one.
        const {failures, unexplained} = runIn(runDirs[0])
        expect(failures.length > 0 && !unexplained.includes(failures[0]), `${text}\n${stderr}`).toBe(true)
      }
      expect(runs, stdout).toMatchObject({total: 1, inconclusive: 0})
      expect(incidents).toBeGreaterThan(0)
    }

    // In this order, each sample has one search, and the shortest search has two suites beside it.
    const runs = {
      explores,
      'checks crash states': checksCrashStates,
      'compares the states of generated calls': comparesRestarts,
      'judges partitions': judges('network', 'partition'),
      'judges kills': judges('recovery', 'kill'),
      'judges power losses': judges('power-loss', 'power loss'),
      'changes the leader with rapid faults': changesLeader,
    }
    for (const [title, run] of sampled(Object.entries(runs))) it(title, run)

    it('reads the files with the wal commands', async () => {
      await home.typed(`cluster up --new-ports ${engine}`)
      expect(await home.rows('load --rate 50/s --for 2s')).toMatchObject([{missing: 0}])
      const {stdout} = await home.run(['hardstate', '--json'])
      const states = stdout.split('\n').flatMap((line): HardStateRow[] => (line ? [JSON.parse(line)] : []))
      const agreeing = states.filter(row => ['same', 'ahead'].includes(row.verdict) || explainsHardState?.(row))
      expect(agreeing, stdout).toHaveLength(3)
      await home.typed('kill --all')
      expectIntact(await home.rows('wal verify'))
      expect((await home.rows('wal ls 1')).length).toBeGreaterThan(0)
      expect((await home.rows('wal dump 1')).length).toBeGreaterThan(0)
      const pairs = await home.rows<{same?: object}>('wal diff')
      expect(pairs.filter(pair => pair.same).length).toBeGreaterThanOrEqual(3)
    })
  })
}

function checksOf({steps}: StoredReport): StoredVerdict[] {
  return steps.flatMap(step => step.checks)
}

function titleOf({number, title, seen}: StoredVerdict): string {
  return `${number} ${title}: ${seen}`
}

/** A run keeps them if it fails. */
function logsIn(out: string): string {
  const files = ['n1', 'n2', 'n3'].map(node => join(out, 'nodes', `${node}.log`))
  return files.flatMap(file => (existsSync(file) ? readFileSync(file, 'utf8') : [])).join('')
}
