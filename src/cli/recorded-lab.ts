import {isClusterStart} from '../base/contracts/journal.ts'
import {ChronikError, EXIT} from '../base/errors.ts'
import type {ClusterSpec} from '../cluster/supervisor/files/spec.ts'
import {JournalFile} from '../cluster/supervisor/journal-file.ts'
import type {ClusterPlace} from '../cluster/supervisor/registry.ts'
import {DEFAULT_ENGINE} from '../engines/index.ts'
import {rerunCommand} from '../lab/request.ts'
import {labSource} from '../run/explore/lab-source.ts'
import {sessionTestCase} from '../run/explore/session.ts'
import {engineOptionsAsTyped, placeOptions} from '../run/resolved-run.ts'
import {drawSeed} from '../run/run.ts'
import {sinceWallMs} from './journal-file.ts'

/** A lab that replays the faults that were injected into a cluster, and the command that runs it. */
export function recordedLab(
  name: string,
  place: ClusterPlace,
  spec: ClusterSpec,
  since?: string,
): {command: string; source: string} {
  const {dir, name: cluster} = place
  const testCase = sessionTestCase(
    dir,
    spec,
    since === undefined ? lastStartMs(dir) : sinceWallMs(since, dir, Date.now()),
  )
  if (testCase.incidents.length === 0) {
    const message = `No fault was recorded on ${cluster} ${since === undefined ? 'since it was started' : 'in that time'}.`
    throw new ChronikError('CHRONIK_NO_FAULT', EXIT.labState, message, {next: 'chronik events'})
  }
  const command = verifyCommand(`./${name}.ts`, place, spec)
  return {command, source: labSource(name, testCase, [`Recorded on the cluster ${cluster}.`, `Run it: ${command}`])}
}

/** Runs a lab on a temporary cluster with the same engine, or on the cluster itself if it is attached. */
export function verifyCommand(suite: string, place: ClusterPlace, spec: ClusterSpec): string {
  const {engine, engineOptions, plant} = spec
  const set = Object.entries(engineOptions?.properties ?? {}).map(pair => pair.join('='))
  const where = engineOptions?.attached
    ? placeOptions(place)
    : {...engineOptionsAsTyped({engine: engine === DEFAULT_ENGINE ? undefined : engine, engineOptions}, {set}), plant}
  return rerunCommand({suite, ...where, seed: drawSeed()})
}

function lastStartMs(dir: string): number {
  let wallMs = 0
  for (const event of new JournalFile(dir).events()) if (isClusterStart(event)) wallMs = event.wallMs
  return wallMs
}
