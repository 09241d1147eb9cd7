// The suite host: loads one lab, and chooses what it runs on.
import {UsageError} from '../base/errors.ts'
import {timeoutClock} from '../base/io/node/timeout-clock.ts'
import {noVerdict} from '../base/no-verdict.ts'
import {secretsInValues} from '../base/redaction/collect.ts'
import {knownSecrets} from '../base/redaction/known-secrets.ts'
import {REDACTED} from '../base/secrets.ts'
import type {Lab} from '../lab/api.ts'
import {onCluster} from './cluster-host/host.ts'
import {reportTooFewNodes, whyTooSmall} from './cluster-host/size.ts'
import {commandOf, onCommand, searchCommand} from './command-host.ts'
import {HostClock} from './host-clock.ts'
import {emit, errorOf, type HostEnd} from './hosting.ts'
import {loadLab} from './load-lab.ts'
import {type HostedRun, withSeed} from './resolved-run.ts'
import {onOwnServers} from './restart-host.ts'
import {skippingOf} from './run-clock.ts'
import {learnSecretsOf} from './run-secrets.ts'
import {onSession, openSession} from './session/host.ts'
import {withBrokerSettings} from './temporary-cluster.ts'

/** Runs one lab to its end, and writes its events to file descriptor 3. Never rejects. */
export async function runSuite(run: HostedRun, signal: AbortSignal): Promise<void> {
  const clock = new HostClock()
  const times: Record<string, number> = {}
  let end: HostEnd
  try {
    knownSecrets.onAdded(secrets => emit({say: 'secrets', secrets}))
    learnSecretsOf(run, process.env)
    const session = run.lab.isSession && openSession(run)
    timeoutClock.record()
    end = session ? await onSession(run, session, signal, times) : await runLabFile(run, clock, signal, times)
  } catch (thrown) {
    end = {...emptyEnd(times), error: errorOf(thrown)}
  }
  clock.end()
  if (noVerdict.aborted) emit({say: 'end', ...end, interrupted: false, error: errorOf(noVerdict.reason)})
  else emit({say: 'end', ...end, interrupted: end.interrupted || signal.aborted})
}

async function runLabFile(
  run: HostedRun,
  clock: HostClock,
  signal: AbortSignal,
  times: Record<string, number>,
): Promise<HostEnd> {
  const lab = await loadLab(run.lab.path)
  const seed = run.isSeedDrawn ? lab.about.seed : undefined
  emit({say: 'lab', ...lab.about, seed})
  requireSuitableFlags(run, lab)
  // A lab's own command runs without a cluster.
  if (!lab.about.command) clock.begin(skippingOf(run, lab.about))
  knownSecrets.add(secretsInValues(lab.about.cluster?.brokerSettings))
  return onSuitableHost(await withBrokerSettings(withSeed(run, seed), lab), lab, signal, times)
}

function requireSuitableFlags(run: HostedRun, {about}: Lab): void {
  if (run.cluster && about.damages)
    throw new UsageError(`${about.name} damages files, so it needs a temporary cluster: omit -c`)
  if (JSON.stringify([run.request.set, run.request.app]).includes(REDACTED))
    throw new UsageError(`Reports do not store secrets. Put the value in place of ${REDACTED} in the command.`)
  if (run.request.brief && !about.hasBriefForm) throw new UsageError(`${about.name} has no brief form: omit --brief`)
}

async function onSuitableHost(
  run: HostedRun,
  lab: Lab,
  signal: AbortSignal,
  times: Record<string, number>,
): Promise<HostEnd> {
  const command = commandOf(run, lab)
  if (command && run.lab.isCrashSearch) return searchCommand(run, lab, command, signal)
  if (command) return onCommand(run, lab, command, signal)
  if (lab.about.needs?.includes('generated-calls') && !run.cluster) return onOwnServers(run, lab, signal)
  const tooSmall = await whyTooSmall(run, lab)
  if (!tooSmall) return onCluster(run, lab, signal, times)
  reportTooFewNodes(lab.about.name, tooSmall)
  return emptyEnd(times)
}

/** The end of a run that has no results of its lab. */
function emptyEnd(times: Record<string, number>): HostEnd {
  return {times, table: [], interrupted: false, stopped: 0}
}
