// What the folder of a run has kept of its cluster: the nodes' logs, copies of their disks, and their engine.
import {existsSync, readdirSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import * as z from 'zod/mini'
import type {NodeId} from '../base/ids.ts'
import {engineFileId} from './engine-files.ts'
import {readReport} from './runs.ts'

const PLAN = z.object({
  engine: z.string(),
  engineFileId: z.optional(z.string()),
  nodes: z.array(z.object({id: z.int(), kafka: z.object({port: z.int()})})),
})

/** It is data from a folder that may be a stranger's. */
export type StoredEngine = z.infer<typeof PLAN>

const LOG = /^n([1-9]\d{0,3})\.log$/
/** The first copy of n2 is `n2`, later ones are `n2-2` and `n2-3`, and the last is `n2-end`. */
const COPY = /^n([1-9]\d{0,3})(?:-(\d+|end))?$/
/** An `--engine` that names a file, with or without a release. */
const ENGINE_FILE = /^(.+\.m?[jt]s)(@[^/]+)?$/

export function nodeLogsOf(runDir: string): Map<NodeId, string> {
  return byNode(runDir, LOG)
}

/** The newest copy of each node's data directory. */
export function nodeCopiesOf(runDir: string): Map<NodeId, string> {
  return byNode(runDir, COPY)
}

/** Undefined if the run had no cluster. */
export function storedEngineOf(runDir: string): StoredEngine | undefined {
  try {
    const plan = PLAN.parse(JSON.parse(readFileSync(join(runDir, 'plan.json'), 'utf8')))
    const file = ENGINE_FILE.exec(readReport(runDir)?.request?.engine ?? '')?.[1]
    return {...plan, engineFileId: plan.engineFileId ?? (file && engineFileId(file))}
  } catch {
    return undefined
  }
}

/** Of several names for one node, the one with the highest number counts. */
function byNode(runDir: string, pattern: RegExp): Map<NodeId, string> {
  const dir = join(runDir, 'nodes')
  const found = (existsSync(dir) ? readdirSync(dir) : []).flatMap(name => {
    const [, node, number = '1'] = pattern.exec(name) ?? []
    return node ? {node: Number(node), rank: number === 'end' ? Infinity : Number(number), path: join(dir, name)} : []
  })
  return new Map(found.sort((a, b) => a.node - b.node || a.rank - b.rank).map(({node, path}) => [node, path]))
}
