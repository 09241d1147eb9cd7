// Applies advice to the request for a run.
import {chooseEngine, type EngineRef, engineOf, engineWord} from '../../engines/index.ts'
import {isOlder} from '../../engines/releases.ts'
import {configuredEngine, type EngineChoice, type TypedSettings} from '../../engines/settings.ts'
import type {Attempt} from './advice.ts'

type Configured = EngineRef & {settings?: object; typedSettings?: TypedSettings}

/** The engine's latest release, as `--engine` takes it, if the tested one is older. */
export async function newerRelease(ref: EngineRef, tested: string | undefined): Promise<string | undefined> {
  const release = tested && ref.engineOptions && (await engineOf(ref)).definition?.latestRelease
  if (!tested || !release || !isOlder(tested, release)) return undefined
  return engineWord({engine: ref.engine, engineOptions: {...ref.engineOptions, release}})
}

/** Throws if the release is not installed. A configuration file is not read again: it may have been a pipe. */
export async function withChanges(
  request: Configured,
  attempt: Attempt,
): Promise<EngineChoice & {typedSettings: TypedSettings}> {
  const {engineOptions: old, typedSettings} = request
  const location = {binary: old?.binary, kafkaHome: old?.kafkaHome}
  const changed = await configuredEngine(old && engineWord(request), location, {set: attempt.set})
  const released = attempt.release === undefined ? undefined : (await chooseEngine(attempt.release)).engineOptions
  const nameOf = (pair: string): string => pair.split('=', 1)[0]
  const kept = typedSettings?.set?.filter(pair => !attempt.set.map(nameOf).includes(nameOf(pair))) ?? []
  return {
    engineOptions: old && {
      ...old,
      ...released,
      properties: {...old.properties, ...changed.engineOptions?.properties},
    },
    settings: {...request.settings, ...changed.settings},
    typedSettings: {config: typedSettings?.config, set: [...kept, ...attempt.set]},
  }
}
