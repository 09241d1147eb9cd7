// Applies advice to the request for a run.
import {chooseEngine, type EngineRef, engineOf, engineWord} from '../../engines/index.ts'
import {isOlder} from '../../engines/releases.ts'
import {configuredEngine} from '../../engines/settings.ts'
import {engineOptionsAsTyped, type ResolvedRun} from '../resolved-run.ts'
import type {Attempt} from './advice.ts'

/** The engine's latest release, as `--engine` takes it, if the tested one is older. */
export async function newerRelease(ref: EngineRef, tested: string | undefined): Promise<string | undefined> {
  const release = tested && ref.engineOptions && (await engineOf(ref)).definition?.latestRelease
  if (!tested || !release || !isOlder(tested, release)) return undefined
  return engineWord({engine: ref.engine, engineOptions: {...ref.engineOptions, release}})
}

/** Throws if the release is not installed. A configuration file is not read again: it may have been a pipe. */
export async function withChanges(run: ResolvedRun, attempt: Attempt): Promise<ResolvedRun> {
  const {engineOptions: old, request} = run
  const location = {binary: old?.binary, kafkaHome: old?.kafkaHome}
  const changed = await configuredEngine(old && engineWord(run), location, {set: attempt.set})
  const released = attempt.release === undefined ? undefined : (await chooseEngine(attempt.release)).engineOptions
  const nameOf = (pair: string): string => pair.split('=', 1)[0]
  const kept = request.set?.filter(pair => !attempt.set.map(nameOf).includes(nameOf(pair))) ?? []
  const properties = {...old?.properties, ...changed.engineOptions?.properties}
  const choice = {engine: run.engine, engineOptions: old && {...old, ...released, properties}}
  return {
    ...run,
    ...choice,
    settings: {...run.settings, ...changed.settings},
    request: {...request, ...engineOptionsAsTyped(choice, {config: request.config, set: [...kept, ...attempt.set]})},
  }
}
