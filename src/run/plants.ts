import {UsageError} from '../base/errors.ts'
import type {Plant} from '../engines/api.ts'
import {contractOf, type EngineRef, engineOf} from '../engines/index.ts'

/** The planted bugs and harmless changes of an engine. */
export async function listChanges(engine: EngineRef = {}): Promise<readonly Plant[]> {
  const whyNot = contractOf(engine).cannot.plants
  if (whyNot !== undefined) throw new UsageError(`--plant: ${whyNot}.`)
  return (await (await engineOf(engine)).definition.plants?.()) ?? []
}

export async function listPlants(engine: EngineRef = {}): Promise<Plant[]> {
  return (await listChanges(engine)).filter(({harmless}) => !harmless)
}

/** The plant's name, by name or id. */
export async function plantNamed(word: string, engine: EngineRef = {}): Promise<string> {
  const plants = await listPlants(engine)
  const found = plants.find(p => p.name === word || p.id === word.toUpperCase())
  if (!found)
    throw new UsageError(
      `Unknown planted bug "${word}". Available: ${plants.map(p => p.name).join(', ')}`,
      'chronik verify ls --plants',
    )
  return found.name
}
