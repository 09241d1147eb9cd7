import type {Finding} from '../../src/engines/findings/finding.ts'

/** Each group has a test file of its name in this folder, so that the groups of a part run in parallel. */
export type Group =
  | 'kafka-fixed'
  | 'kafka-unfixed'
  | 'kafka-durability'
  | 'nats'
  | 'etcd'
  | 'others'
  | 'packaged-programs'
  | 'other-programs'

export function groupOf({id, upstream, reproduction, programLab}: Finding): Group {
  // These two groups take about the same time.
  if (programLab) return ['apt-get', 'micromamba'].includes(programLab.needs) ? 'packaged-programs' : 'other-programs'
  if (id.startsWith('nats-')) return 'nats'
  if (id.startsWith('etcd-')) return 'etcd'
  if (!id.startsWith('kafka-')) return 'others'
  if (reproduction?.command.startsWith('verify durability')) return 'kafka-durability'
  return upstream.state === 'fixed' ? 'kafka-fixed' : 'kafka-unfixed'
}
