import {sumRapidCounts} from '../../base/contracts/rapid-faults.ts'
import {beforeAndAfter} from '../../lab/before-after.ts'
import {errorOf, type HostEnd} from '../hosting.ts'
import type {LeftCluster} from './leave.ts'
import type {LabParts} from './parts.ts'
import type {CountedRecords} from './run-lab.ts'

/** What the stages of a run have returned. */
export interface StageResults {
  times: Record<string, number>
  error: unknown
  counted: CountedRecords
  left: LeftCluster
}

/** The last event of a run on a cluster: all that the report needs besides the steps. */
export function summaryOf(parts: LabParts, {times, error, counted, left}: StageResults): HostEnd {
  const {app, context, crashStates, lateRequests, load, signal, storms} = parts
  const {book, clients, history, inForce, missingSyncSetting, rules} = parts.opened
  const sync = rules.syncsOnlyWith
  const fsync = missingSyncSetting && sync && `${sync.brokerName ?? sync.name}=${sync.value}`
  return {
    times,
    load: load.report(),
    faults: [...new Set(book.evidence.faults.flatMap(({what, landed}) => (landed ? what : [])))],
    rapidFaults: sumRapidCounts(context.rapidRuns.map(({counts}) => counts)),
    leftOpen: context.leftOpen,
    claims: context.claimsAtEnd(parts),
    records: counted.records,
    loss: counted.loss,
    remedies: {unsafe: inForce.unsafe, fsync},
    findings: [
      ...storms.findings,
      ...app.findings,
      ...lateRequests.findings,
      ...crashStates.findings,
      ...clients.findings(history.operations),
    ],
    limits: [...app.limits, ...lateRequests.limits],
    table: beforeAndAfter(book.evidence, parts.about(), context.verdicts),
    afterwards: context.afterwards,
    hasEndedEarly: parts.hasEndedEarly,
    interrupted: signal.aborted,
    ...left,
    error: error === undefined || signal.aborted ? undefined : errorOf(error),
  }
}
