// The part of the migration of `cluster.json` that knows a particular engine.
import type {EngineRef} from './index.ts'

export function migrateEngineRef<Ref extends EngineRef>(stored: Ref): Ref {
  if (stored.engine !== 'kafka') return stored
  // Up to 0.2.0, a cluster did not store the default release, which was this one.
  const options = {defaultRelease: '4.3.1', ...stored.engineOptions}
  const {origin} = options
  // Those releases also inferred nothing from the file of `--config`, and so stored no summary of it.
  const isLiteral = origin?.file !== undefined && !origin.summary
  return {...stored, engineOptions: isLiteral ? {...options, origin: {...origin, isLiteral}} : options}
}
