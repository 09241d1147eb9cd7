import {anomaly, type KnownAnomaly} from './anomalies/index.ts'
import type {WindowRecord} from './evidence.ts'

/** The anomaly of a wait that has ended with too few acknowledged writes. */
export function noWrites({what, acknowledged, wanted, idle, fromMs, toMs}: WindowRecord): KnownAnomaly {
  return anomaly('no-writes', {atMs: fromMs}, {what, acknowledged, wanted, idle, waitedMs: Math.round(toMs - fromMs)})
}
