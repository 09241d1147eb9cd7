import {ChronikError, EXIT, UsageError} from '../../base/errors.ts'
import {oneLine} from '../../base/one-line.ts'
import {type Mechanism, WRITE_TRACKING} from '../power-loss/undo/mechanism.ts'
import type {Program} from './program.ts'
import {whyNoTracing} from './tracer.ts'

export async function chooseMechanism(program: Program): Promise<Mechanism> {
  if (process.platform !== 'linux') throw cannotTrack('tracking the writes of this broker needs Linux')
  const chosen = await availableMechanism(program)
  if ('whyNot' in chosen) throw cannotTrack(chosen.whyNot)
  return chosen.mechanism
}

/**
 * The tracer sees every system call. The library is faster, but sees only calls through the C library. It is used for
 * the JVM, which makes no others, and where tracing is not available.
 */
export async function availableMechanism({path, kind}: Program): Promise<{mechanism: Mechanism} | {whyNot: string}> {
  if (process.platform !== 'linux') return {whyNot: 'that needs Linux'}
  const wanted = forcedMechanism() ?? (kind === 'Java' ? 'preload' : undefined)
  const why = wanted === 'preload' ? `${WRITE_TRACKING} is preload` : await whyNoTracing()
  if (why === undefined) return {mechanism: 'ptrace'}
  if (wanted === 'ptrace') return {whyNot: why}
  if (kind === 'Go' || kind === 'static')
    return {whyNot: `${path} is a ${kind} program, which must be traced, but ${why}`}
  return {mechanism: 'preload'}
}

/** For `doctor`: which brokers can lose power on this machine. */
export async function powerLossSupport(): Promise<{isComplete: boolean; text: string}> {
  if (process.platform !== 'linux') return {isComplete: false, text: 'embedded broker only; others need Linux'}
  const forced = forcedMechanism()
  const why = forced === 'preload' ? `${WRITE_TRACKING} is preload` : await whyNoTracing()
  if (why === undefined)
    return {
      isComplete: true,
      text: forced ? 'ptrace for all programs' : 'LD_PRELOAD for Java, ptrace for other programs',
    }
  const limit = forced === 'ptrace' ? 'embedded broker only' : 'LD_PRELOAD only, so not for Go or static programs'
  return {isComplete: false, text: `${limit}: ${why}`}
}

function forcedMechanism(): Mechanism | undefined {
  const value = process.env[WRITE_TRACKING] || undefined
  if (value === undefined || value === 'ptrace' || value === 'preload') return value
  throw new UsageError(`${WRITE_TRACKING} must be ptrace or preload, not "${oneLine(value)}".`)
}

export function cannotTrack(why: string): ChronikError {
  return new ChronikError('CHRONIK_NOT_APPLICABLE', EXIT.environment, `Cannot simulate power loss: ${why}.`, {
    next: 'chronik cluster up --disk plain',
  })
}
