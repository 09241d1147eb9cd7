import type {EngineOptions} from '../api.ts'
import {helpOf, knownFlag} from './help.ts'

const VALUES = {
  'compaction-batch-limit': ['1', '2', '5'],
  'compaction-sleep-interval': ['1ms'],
  'backend-batch-interval': ['10ms', '1s'],
  'backend-batch-limit': ['5'],
  'backend-bbolt-freelist-type': ['array'],
  'bootstrap-defrag-threshold-megabytes': ['1'],
  'watch-progress-notify-interval': ['100ms'],
  'max-snapshots': ['1'],
  'max-wals': ['1'],
}

export async function variedSettings(options: EngineOptions): Promise<Record<string, string[]>> {
  const help = await helpOf(options)
  return Object.assign({}, ...Object.entries(VALUES).map(([name, values]) => knownFlag(help, name, values)))
}
