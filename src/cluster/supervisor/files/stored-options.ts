import type {EngineOptions} from '../../../base/contracts/engine.ts'
import {redacted} from '../../../base/secrets.ts'
import {OPTION_FLAGS, releaseOf} from '../../../engines/index.ts'
import type {ClusterSpec} from './spec.ts'

/**
 * The first option that a stored cluster does not have, as the end of a sentence. Options cannot change, because a
 * broker copies some into its data: Kafka does so with min.insync.replicas and the replication of its own topics.
 */
export async function otherOption(spec: ClusterSpec, asked: EngineOptions = {}): Promise<string | undefined> {
  const stored = spec.engineOptions ?? {}
  const release = asked.release && (await releaseOf(spec))
  if (asked.release !== release)
    return `runs ${release ? `release ${release}` : 'another release'}; you asked for ${asked.release}`
  for (const option of ['binary', 'kafkaHome'] as const)
    if (asked[option] && asked[option] !== stored[option] && asked.file?.path === stored.file?.path)
      return `was created ${stored[option] ? `with ${stored[option]}` : `without ${OPTION_FLAGS[option]}`}; you asked for ${asked[option]}`
  const values: Record<string, unknown> = {...spec.settings, ...stored.properties}
  for (const [name, value] of Object.entries(asked.properties ?? {})) {
    if (String(values[name]) === value) continue
    const has = values[name] === undefined ? `no setting ${name}` : `${name}=${redacted(name, String(values[name]))}`
    return `has ${has}; you asked for ${redacted(name, value)}`
  }
  const removed = Object.keys(stored.properties ?? {}).find(name => asked.properties?.[name] === undefined)
  return asked.origin?.file && removed
    ? `has the setting ${removed}, which ${asked.origin.file} does not set`
    : undefined
}
