// Loads and validates the generated calls of a definition.
import type {EngineOptions} from '../../base/contracts/engine.ts'
import {UsageError} from '../../base/errors.ts'
import type {EngineCalls} from '../../workloads/generated/catalogue.ts'
import type {Definition} from './definition.ts'

/** Throws if the engine has none, or if they are malformed. */
export async function generatedCallsOf(definition: Definition, options: EngineOptions = {}): Promise<EngineCalls> {
  const calls = (await definition.generatedCalls?.(options)) as EngineCalls | undefined
  for (const name of ['connect', 'state'] as const)
    if (typeof calls?.[name] !== 'function') throw new UsageError(`generatedCalls() must return ${name}().`)
  const unexplained = calls?.ignored?.find(({path, reason}) => !(path instanceof RegExp) || !reason)
  if (unexplained)
    throw new UsageError('Each ignored field of generatedCalls needs a RegExp as its path, and a reason.')
  if (calls?.replay && typeof calls.replay.hasHappened !== 'function')
    throw new UsageError('The replay of generatedCalls needs hasHappened().')
  if (calls?.copies && (typeof calls.copies.behind !== 'function' || !Number.isFinite(calls.copies.catchUpMs)))
    throw new UsageError('The copies of generatedCalls need behind() and catchUpMs.')
  if (calls?.knownTriggers?.some(trigger => !(trigger.calls instanceof RegExp) || !trigger.reason))
    throw new UsageError('Each known trigger of generatedCalls needs a RegExp as its calls, and a reason.')
  return calls as EngineCalls
}
