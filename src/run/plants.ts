import {UsageError} from '../base/errors.ts'
import {programPath} from '../base/package-root.ts'

/** A planted bug, as the planted node program lists it. The runner has no list of its own. */
export interface PlantInfo {
  id: string
  name: string
  change: string
  caughtBy: string
}

/** A planted bug, or a harmless change. */
export interface Change {
  id?: string
  name: string
  change: string
  settings?: Record<string, number | string>
  harmless?: true
}

export const listPlants = (): Promise<PlantInfo[]> => listed('--list')

/** Planted bugs and harmless changes. */
export const listChanges = (): Promise<Change[]> => listed('--list-all')

async function listed<T>(flag: '--list' | '--list-all'): Promise<T[]> {
  const {execa} = await import('execa')
  const {stdout} = await execa(process.execPath, [programPath('node-planted'), flag], {lines: true, timeout: 10_000})
  return stdout.filter(Boolean).map(line => JSON.parse(line) as T)
}

/** The plant's name, by name or id. */
export async function plantNamed(word: string): Promise<string> {
  const plants = await listPlants()
  const found = plants.find(p => p.name === word || p.id === word.toUpperCase())
  if (!found)
    throw new UsageError(
      `Unknown planted bug "${word}". Available: ${plants.map(p => p.name).join(', ')}`,
      'chronik verify ls --plants',
    )
  return found.name
}
