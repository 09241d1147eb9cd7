// The fields of etcd's state that may differ.
import type {IgnoredField} from '../../api.ts'

export const IGNORED: readonly IgnoredField[] = [
  {
    path: /^leases\/[^/]+\/TTL$/,
    reason: "A lease's remaining time counts down, and a new leader renews it (Promote in server/lease/lessor.go).",
  },
]
