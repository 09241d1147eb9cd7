// What the brief forms of the suites share.
import type {Cluster} from 'chronik/lab'

/** Without a log, the final read needs a request for each value. */
const SET_RATE = 30

/** The rate of the load; undefined for the default. */
export function briefRate({cluster, isBrief}: {cluster: Cluster; isBrief: boolean}): number | undefined {
  return isBrief && !cluster.has('offsets') ? SET_RATE : undefined
}
