import type {Requester} from '../../../base/contracts/action.ts'
import {offers} from '../../../base/contracts/capabilities.ts'
import {describeFact} from '../../../base/contracts/describe-facts.ts'
import type {Fact} from '../../../base/contracts/fact.ts'
import type {FileSystemModel} from '../../../base/contracts/power-loss.ts'
import {ChronikError, EXIT} from '../../../base/errors.ts'
import {SeededRandom} from '../../../base/random.ts'
import {whyUntracked, writerHasEnded} from '../../../disk/power-loss/undo/completeness.ts'
import {hasJournal} from '../../../disk/power-loss/undo/journal.ts'
import {cutPowerOfProgram} from '../../../disk/power-loss/undo/undo.ts'
import {contractOf} from '../../../engines/index.ts'
import type {ClusterSpec} from '../files/spec.ts'
import type {Journal} from '../journal.ts'
import type {NodeHandle} from '../processes/node-handle.ts'

type PowerLostFact = Extract<Fact, {fact: 'power lost'}>

/** Only lossy disks track unsynced writes. */
export function mustBeLossy(spec: ClusterSpec): void {
  if (spec.disk === 'lossy') return
  throw new ChronikError(
    'CHRONIK_PLAIN_DISK',
    EXIT.labState,
    `${spec.name} has plain disks, which do not track unsynced writes.`,
    {next: 'chronik cluster up -c lossy --disk lossy'},
  )
}

/** A simulated disk follows only POSIX. */
export function requireModel(fileSystem: FileSystemModel | undefined, spec: ClusterSpec): void {
  if (fileSystem === undefined || fileSystem === 'posix' || !offers(contractOf(spec), 'simulated-disk')) return
  const message = `The power loss of a simulated disk cannot be restricted to ${fileSystem}, so nothing was done.`
  throw new ChronikError('CHRONIK_NOT_APPLICABLE', EXIT.labState, message)
}

/** Throws unless the unsynced writes of every node are known. Called before the kill. */
export function requireWriteTracking(who: readonly NodeHandle[]): void {
  for (const {running, config, losePower: isSimulated} of who) {
    const {node, dataDir, unsyncedDir} = config
    if (unsyncedDir === undefined || isSimulated) continue
    const why = hasJournal(unsyncedDir)
      ? whyUntracked(dataDir, unsyncedDir, {isAlive: running})
      : 'chronik has not started it yet, so its writes are not tracked'
    if (why === undefined) continue
    const message = `Cannot simulate a power loss on n${node}, so nothing was done: ${why}.`
    throw new ChronikError('CHRONIK_NOT_APPLICABLE', EXIT.labState, message)
  }
}

/** After the kill: files must not be changed under a process that still writes them. */
export async function writersMustEnd(who: readonly NodeHandle[]): Promise<void> {
  for (const {running, config} of who) {
    const {node, unsyncedDir} = config
    if (running || unsyncedDir === undefined || !hasJournal(unsyncedDir) || (await writerHasEnded(unsyncedDir)))
      continue
    const message = `n${node} was killed, but a process that writes its files is still running. No data was discarded.`
    throw new ChronikError('CHRONIK_LIVES_ON', EXIT.unknown, message)
  }
}

/**
 * Simulates a power loss on nodes that are down: reverts a random part of their unsynced changes, or `all`. The bytes
 * of each file are journalled and reported.
 */
export function losePower(
  who: readonly NodeHandle[],
  {seed, all, diedWallMs, fileSystem}: {seed: string; all: boolean; diedWallMs?: number; fileSystem?: FileSystemModel},
  by: Requester,
  {journal}: {journal: Journal},
): PowerLostFact[] {
  // All nodes get the same one, so that one file system allows the whole result.
  const drawn = new SeededRandom(`${seed}/file system`).below(2) === 0 ? 'ext4' : 'xfs'
  const model = fileSystem ?? (all ? undefined : drawn)
  return who.flatMap(n => {
    const {node, dataDir, unsyncedDir} = n.config
    if (n.running || unsyncedDir === undefined) return []
    const ofNode = `${seed}/${node}`
    const loss =
      n.losePower && !n.isTraced
        ? n.losePower({seed: ofNode, all})
        : cutPowerOfProgram(dataDir, unsyncedDir, new SeededRandom(ofNode), {all, fileSystem: model, nowMs: diedWallMs})
    const fact: PowerLostFact = {fact: 'power lost', node, drawnBy: all ? 'all' : {seed}, ...loss}
    const text = describeFact(fact).map(line => line.trim())
    journal.add('fault', `${text.join('; ')}; by ${by.name} (pid ${by.pid})`, {
      node,
      data: {powerLoss: true, seed, all, incarnation: n.incarnation, ...loss},
    })
    return [fact]
  })
}
