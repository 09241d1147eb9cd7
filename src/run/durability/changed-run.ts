// Applies advice to the request for a run.
import {chooseEngine, type EngineRef, engineOf, engineWord} from '../../engines/index.ts'
import {isOlder} from '../../engines/releases.ts'
import {configuredEngine} from '../../engines/settings.ts'
import {engineOptionsAsTyped, type ResolvedRun} from '../resolved-run.ts'
import type {Attempt, Options} from './advice.ts'

/** The advice that depends on the engine and on the release that was tested. */
export async function engineRemedies(
  ref: EngineRef,
  tested: string | undefined,
): Promise<Pick<Options, 'release' | 'file' | 'furtherSteps'>> {
  const {engine, engineOptions} = ref
  const {latestRelease: latest, furtherSteps} = (engineOptions && (await engineOf(ref)).definition) ?? {}
  const isOutdated = tested && latest && isOlder(tested, latest)
  return {
    release: isOutdated ? engineWord({engine, engineOptions: {...engineOptions, release: latest}}) : undefined,
    file: engineOptions?.origin,
    furtherSteps: ({set, release}) =>
      furtherSteps?.({names: set.map(nameOf), from: tested, to: release && latest}) ?? [],
  }
}

function nameOf(pair: string): string {
  return pair.split('=', 1)[0]
}

/** Throws if the release is not installed. A configuration file is not read again: it may have been a pipe. */
export async function withChanges(run: ResolvedRun, attempt: Attempt): Promise<ResolvedRun> {
  const {engineOptions: old, request} = run
  const location = {binary: old?.binary, kafkaHome: old?.kafkaHome}
  const changed = await configuredEngine(old && engineWord(run), location, {set: attempt.set})
  const released = attempt.release === undefined ? undefined : (await chooseEngine(attempt.release)).engineOptions
  const kept = request.set?.filter(pair => !attempt.set.map(nameOf).includes(nameOf(pair))) ?? []
  const properties = {...old?.properties, ...changed.engineOptions?.properties}
  // The warnings describe the unchanged settings.
  const origin = old?.origin && {...old.origin, warnings: []}
  const choice = {engine: run.engine, engineOptions: old && {...old, ...released, properties, origin}}
  return {
    ...run,
    ...choice,
    settings: {...run.settings, ...changed.settings},
    request: {...request, ...engineOptionsAsTyped(choice, {config: request.config, set: [...kept, ...attempt.set]})},
  }
}
