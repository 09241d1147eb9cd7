// `chronik engine check`: uses each part of an engine once. It tests the engine file; the suites test the broker.
import {existsSync, rmSync} from 'node:fs'
import {basename, join} from 'node:path'
import type {Requester} from '../../base/contracts/action.ts'
import {type Lacks, lacksOfEngine, lacksOfSize, type Need, unmetNeed} from '../../base/contracts/capabilities.ts'
import {ChronikError, messageOf} from '../../base/errors.ts'
import {noVerdict} from '../../base/no-verdict.ts'
import {redactData} from '../../base/redaction/data.ts'
import {knownSecrets} from '../../base/redaction/known-secrets.ts'
import {checksAddedBy} from '../../checks/definitions/index.ts'
import {keepLogs} from '../../cluster/output/kept-logs.ts'
import {readListedSecrets} from '../../cluster/supervisor/files/secrets-file.ts'
import {engineChecksRoot} from '../../cluster/supervisor/registry.ts'
import {startLimitMs} from '../../cluster/supervisor/start-limit.ts'
import {takeDown} from '../../cluster/supervisor/take-down.ts'
import {scratch, type UpRequest} from '../../cluster/supervisor/up.ts'
import {contractOf, DEFAULT_ENGINE} from '../../engines/index.ts'
import {redactFolder} from '../redaction.ts'
import {SUITES} from '../suites.ts'
import {EngineProbes} from './probes.ts'

export interface PartResult {
  part: string
  /** `absent`: the engine does not offer it. `skipped`: it needs a part that has failed, or more nodes. */
  result: 'ok' | 'fail' | 'absent' | 'skipped'
  detail: string
  /** What an absent part would add. */
  adds?: {checks: string[]; suites: string[]}
}

interface Part {
  name: string
  /** The first one decides whether the engine has this part. */
  offers?: readonly Need[]
  /** What the size of the cluster must allow. */
  requires?: Need
  after?: string
  /** The fault that it injects, which a failure names. */
  fault?: string
  /** Returns what it observed, or throws. */
  probe(probes: EngineProbes): Promise<string> | string
}

const DOWN_MS = 30_000
const listed = (): string => 'listed in ApiVersions'

const PARTS: readonly Part[] = [
  {name: 'client', probe: p => p.appendAndRead()},
  {name: 'proxies', offers: ['links'], probe: p => p.proxies()},
  {name: 'partitions', offers: ['partition-leaders'], after: 'client', probe: p => p.partitions()},
  {name: 'pause', fault: 'pauses a node', probe: p => p.pause()},
  {name: 'failover', requires: 'failover', after: 'client', fault: 'kills the leader', probe: p => p.failover()},
  {name: 'restart', after: 'client', fault: 'kills and restarts all nodes', probe: p => p.restart()},
  {
    name: 'no quorum',
    requires: 'peers',
    after: 'restart',
    fault: 'kills all nodes, and starts n1 first',
    probe: p => p.restartWithoutQuorum(),
  },
  {name: 'state', offers: ['raft-state', 'recovered-state', 'replica-state'], probe: p => p.state()},
  {name: 'indexes', offers: ['commit-index', 'replica-state'], after: 'state', probe: p => p.indexes()},
  {name: 'data', after: 'restart', probe: p => p.dataDirectory()},
  {name: 'disk', offers: ['disk-reader'], fault: 'kills all nodes', probe: p => p.disk()},
  {name: 'damage', offers: ['damage'], after: 'client', probe: p => p.damage()},
  // It follows the parts that read files, because it may remove unsynced ones.
  {
    name: 'power loss',
    offers: ['power-loss'],
    after: 'data',
    fault: 'cuts the power of a node',
    probe: p => p.powerLoss(),
  },
  {name: 'groups', offers: ['groups'], probe: listed},
  {name: 'transactions', offers: ['transactions', 'idempotence'], probe: listed},
]

type Request = Pick<UpRequest, 'engine' | 'engineOptions' | 'nodes'>

export interface EngineCheckResult {
  parts: PartResult[]
  /** The directory with the nodes' logs. Present if a part has failed. */
  logs?: string
}

/** Throws if the cluster does not start. */
export async function checkEngine(
  request: Request,
  who: Requester,
  begins: (part: string) => void,
): Promise<EngineCheckResult> {
  const logDir = join(engineChecksRoot(), basename(request.engine ?? DEFAULT_ENGINE))
  rmSync(logDir, {recursive: true, force: true})
  knownSecrets.setEnvironment(process.env)
  try {
    const result = await checkParts(request, who, begins, logDir)
    readListedSecrets()
    return redactData(result)
  } finally {
    readListedSecrets()
    if (existsSync(logDir)) redactFolder(logDir)
  }
}

async function checkParts(
  request: Request,
  who: Requester,
  begins: (part: string) => void,
  logDir: string,
): Promise<EngineCheckResult> {
  const lacks = lacksOfEngine(contractOf(request))
  const withinMs = startLimitMs({nodes: request.nodes ?? 3})
  begins('start')
  const {client, snapshot} = await scratch({...request, withinMs, logDir, disk: 'lossy'}, who).catch(
    (error: unknown) => {
      if (!isNotApplicable(error)) throw error
      lacks['power-loss'] = messageOf(error)
      return scratch({...request, withinMs, logDir}, who)
    },
  )
  try {
    const probes = new EngineProbes(client, snapshot)
    await probes.open()
    const {length} = snapshot.nodes
    Object.assign(lacks, lacksOfSize(length), lacks['kafka-protocol'] ? {} : await probes.lackedApis())
    const results: PartResult[] = [{part: 'start', result: 'ok', detail: `${length} of ${length} nodes ready`}]
    for (const part of PARTS) {
      const unmet = unmetNeed(lacks, part.offers?.slice(0, 1))
      const tooSmall = unmetNeed(lacksOfSize(length), part.requires && [part.requires])
      if (unmet) results.push(absent(part, unmet.reason, lacks))
      else if (tooSmall) results.push({part: part.name, result: 'skipped', detail: tooSmall.reason})
      else if (results.some(r => r.part === part.after && r.result !== 'ok'))
        results.push({part: part.name, result: 'skipped', detail: `needs ${part.after}`})
      else {
        begins(part.name)
        results.push(await tried(part, probes, lacks))
        noVerdict.throwIfAborted()
      }
    }
    await probes.close()
    if (results.every(({result}) => result !== 'fail')) return {parts: results}
    keepLogs(logDir, snapshot.nodes)
    return {parts: results, logs: logDir}
  } finally {
    await takeDown(client, 'kill', DOWN_MS)
  }
}

async function tried(part: Part, probes: EngineProbes, lacks: Lacks): Promise<PartResult> {
  try {
    return {part: part.name, result: 'ok', detail: await part.probe(probes)}
  } catch (error) {
    const detail = messageOf(error)
    if (isNotApplicable(error)) return absent(part, detail, lacks)
    return {part: part.name, result: 'fail', detail: part.fault ? `This part ${part.fault}: ${detail}` : detail}
  }
}

function isNotApplicable(error: unknown): boolean {
  return error instanceof ChronikError && error.code === 'CHRONIK_NOT_APPLICABLE'
}

/** Lists what depends on this part, given all the other parts that an engine can add. */
function absent({name, offers = []}: Part, reason: string, lacks: Lacks): PartResult {
  const addable = PARTS.flatMap(part => part.offers ?? [])
  const rest = Object.fromEntries(Object.entries(lacks).filter(([need]) => !addable.includes(need as Need)))
  const without = {...rest, ...Object.fromEntries(offers.map(need => [need, reason]))}
  const checks = checksAddedBy(offers, rest)
  const suites = SUITES.filter(s => unmetNeed(without, s.requires) && !unmetNeed(rest, s.requires)).map(s => s.name)
  const gains = Object.entries({suites, checks}).flatMap(([kind, names]) =>
    names.length > 0 ? `Would add ${kind}: ${names.join(', ')}.` : [],
  )
  const detail = [reason.replace(/\.?$/, '.'), ...gains].join(' ')
  return {part: name, result: 'absent', detail, adds: {checks, suites}}
}
