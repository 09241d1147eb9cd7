import {Flags, type Interfaces} from '@oclif/core'
import {type Lacks, lacksOfEngine, lacksOfSize, withDisksOf} from '../../base/contracts/capabilities.ts'
import type {ClusterSnapshot} from '../../base/contracts/supervisor-protocol.ts'
import {ChronikError, EXIT, type ExitCode, UsageError} from '../../base/errors.ts'
import {FAULTS, type FaultName, parseFaults} from '../../cluster/faults/catalogue.ts'
import {frequentCrashPoints} from '../../cluster/faults/crash-point.ts'
import {type InjectedFault, lacksOfSetup, NEMESIS_FAULTS, nemesis, skippedFaults} from '../../cluster/faults/nemesis.ts'
import type {Driver, FaultOutcome} from '../../cluster/faults/runner.ts'
import {contractOf} from '../../engines/index.ts'
import {drawSeed} from '../../run/run.ts'
import {after} from '../../workloads/after.ts'
import {BaseCommand, duration} from '../base.ts'
import {clearLine, showWaiting} from '../progress.ts'
import {seedFlag} from '../seed.ts'

const EVERY_MS = 3_000
const FOR_MS = 30_000
const EVERY_MS_MIN = 100
const DEFAULT_FAULTS: readonly FaultName[] = ['kill', 'pause', 'partition', 'link']

export default class Nemesis extends BaseCommand {
  static override summary = 'Inject random faults one at a time, then heal the cluster.'
  static override description = FAULTS.map(({name, summary}) => `${name}: ${summary}.`).join('\n')
  static override usage = '[--faults LIST] [--every DUR] [--for DUR] [--seed S]'
  static override examples = ['chronik nemesis --faults kill,partition --for 1m', 'chronik nemesis --seed 7f3a91']
  static override flags = {
    faults: Flags.string({
      helpValue: 'LIST',
      default: DEFAULT_FAULTS.join(','),
      summary: `comma-separated fault types: ${NEMESIS_FAULTS.join(' ')}`,
    }),
    every: duration({default: EVERY_MS, summary: 'interval between faults (default: 3s)'}),
    for: duration({default: FOR_MS, summary: 'total duration (default: 30s)'}),
    seed: seedFlag({summary: 'random seed: the same seed gives the same faults'}),
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof Nemesis.flags>): Promise<ExitCode> {
    const requested = parseFaults(flags.faults, DEFAULT_FAULTS)
    if (flags.every < EVERY_MS_MIN) throw new UsageError(`--every ${flags.every}ms: must be at least ${EVERY_MS_MIN}ms`)
    const seed = flags.seed ?? drawSeed()
    const client = await this.supervisor()
    const stop = new AbortController()
    this.onInterrupt((_signal, times) => {
      stop.abort()
      if (times > 1)
        this.leave(EXIT.interrupted, '\nInterrupted twice: faults may still be active. See:', 'chronik fault ls')
    })
    const driver: Driver = {
      act: action =>
        client
          .act(action, (line, {fact}) => fact === 'waiting' && showWaiting(this.screen, line))
          .finally(() => clearLine(this.screen)),
      now: () => performance.now(),
      sleep: ms => after(ms, stop.signal),
      signal: stop.signal,
    }
    try {
      const snapshot = await client.snapshot()
      const cluster = {
        seed,
        nodes: snapshot.nodes.map(n => n.id),
        lacks: lacksOf(snapshot),
        crashPoints: frequentCrashPoints(contractOf(snapshot)),
      }
      const {supported, skipped} = this.#supported(requested, cluster.lacks)
      const spec = {faults: supported, everyMs: flags.every, forMs: flags.for}
      const again = `chronik nemesis --faults ${supported.join(',')} --every ${flags.every}ms --for ${flags.for}ms --seed ${seed}`
      await client.act({do: 'mark', text: `nemesis begins: ${again}`})
      const {faults, healed} = await nemesis(spec, cluster, driver, (fault, atMs) => this.#print(fault, atMs))
      const outcomes: Record<FaultOutcome, number> = {applied: 0, unchanged: 0, unconfirmed: 0, refused: 0}
      for (const {outcome} of faults) outcomes[outcome]++
      await client.act({do: 'mark', text: `nemesis ends after ${outcomes.applied} faults`})
      const interrupted = stop.signal.aborted
      const others = Object.entries(outcomes).flatMap(([name, n]) =>
        n > 0 && name !== 'applied' ? `${n} ${name}` : [],
      )
      if (this.asJson) this.json({faults: outcomes.applied, outcomes, skipped, seed, again, interrupted})
      else {
        this.out(healed.lines.join('\n'))
        this.out(`${[`${outcomes.applied} faults`, ...others].join(', ')}, seed ${seed}; rerun:`, again)
      }
      if (interrupted) return EXIT.interrupted
      return outcomes.applied > 0 && outcomes.refused === 0 ? EXIT.ok : EXIT.unknown
    } finally {
      client.close()
    }
  }

  /** `skipped` has the reason for each of the other faults. */
  #supported(faults: FaultName[], lacks: Lacks): {supported: FaultName[]; skipped: Record<string, string>} {
    const skipped = skippedFaults(faults, lacks)
    const supported = faults.filter(fault => !(fault in skipped))
    const reasons = Object.entries(skipped).map(([fault, reason]) => `${fault}: ${reason}`)
    if (supported.length === 0)
      throw new ChronikError('CHRONIK_NOT_APPLICABLE', EXIT.labState, `Not supported: ${reasons.join('; ')}.`)
    if (!this.asJson && !this.quiet) for (const reason of reasons) this.err(`Skipping ${reason}.`)
    return {supported, skipped}
  }

  #print({applied, command, fault, lines, outcome}: InjectedFault, atMs: number): void {
    if (this.asJson) this.json({atMs, fault, command, outcome, landed: applied, lines})
    else {
      const title = `${(atMs / 1_000).toFixed(1).padStart(6)} s  ${command}${applied ? '' : `  (${outcome})`}`
      this.out([title, ...lines.map(line => `            ${line}`)].join('\n'))
    }
  }
}

function lacksOf(snapshot: ClusterSnapshot): Lacks {
  const {peers} = lacksOfSize(snapshot.nodes.length)
  return {peers, ...lacksOfSetup(snapshot), ...withDisksOf(snapshot, lacksOfEngine(contractOf(snapshot)))}
}
