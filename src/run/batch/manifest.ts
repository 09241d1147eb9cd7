import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {packageVersion} from '../../base/package-root.ts'
import {knownSecrets} from '../../base/redaction/known-secrets.ts'
import {hasCommand, type RunOptions, redactRequest} from '../../lab/request.ts'
import {SHARD_FILE} from '../folder/layout.ts'
import type {Shard} from './schedule.ts'

/** Lists the runs of all shards, so that a merge can tell which are missing. */
export interface ShardManifest extends Shard {
  schema: 1
  chronik: string
  /** The flags that decide what is tested. */
  flags: Record<string, unknown>
  /** `id` is the name of the run's folder: `4-recovery`. */
  runs: Array<{id: string; shard: number}>
}

/** Call it before the first run: then the finished runs of a shard that is killed can still be merged. */
export function writeManifest(
  dir: string,
  shard: Shard,
  runs: ShardManifest['runs'],
  options: RunOptions & {phase?: number; runs?: number},
): void {
  // The shell may have put a secret of the environment into a command.
  if (hasCommand(options)) knownSecrets.setEnvironment(process.env)
  const manifest: ShardManifest = {
    schema: 1,
    chronik: packageVersion(),
    ...shard,
    // The machines of a CI matrix may have the broker in different places.
    flags: {...redactRequest(options).shown, binary: undefined, kafkaHome: undefined},
    runs: runs.map(({id, shard}) => ({id, shard})),
  }
  writeFileSync(join(dir, SHARD_FILE), `${JSON.stringify(manifest, null, 2)}\n`, {mode: 0o600})
}
