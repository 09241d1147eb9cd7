// Chooses the reader for the disks of a stored run.
import {ChronikError, EXIT} from '../../base/errors.ts'
import {ENGINE_NAMES, resolveEngine} from '../../engines/index.ts'
import {rememberedEngineFile} from '../../run/engine-files.ts'
import type {StoredEngine} from '../../run/stored-nodes.ts'
import {type ReaderAndNodes, readerAndNodes} from './reader-choice.ts'
import type {Target} from './targets.ts'

/** It executes an engine file only if a run on this machine has used it. Otherwise the files' format must be known. */
export async function storedReaderAndNodes(
  given: readonly Target[],
  {engine, engineFileId, nodes}: StoredEngine,
  skipsEmpty: boolean,
): Promise<ReaderAndNodes> {
  if (engineFileId === undefined)
    return readerAndNodes(given, ENGINE_NAMES.includes(engine) ? {engine, nodes} : undefined, skipsEmpty)
  const file = rememberedEngineFile(engineFileId)
  if (file !== undefined) {
    const own = await resolveEngine(file)
    return readerAndNodes(given, {engine: own.engine.name, engineOptions: own.options, nodes}, skipsEmpty)
  }
  return readerAndNodes(given, undefined, skipsEmpty).catch(error => {
    if (!(error instanceof ChronikError)) throw error
    const message =
      "These files need the `disk` function of the run's engine file. chronik executes that file unasked only if it has been used on this machine. If you trust it, add -e FILE."
    throw new ChronikError('CHRONIK_NEEDS_ENGINE', EXIT.labState, message, {cause: error, reason: 'unsupported-format'})
  })
}
