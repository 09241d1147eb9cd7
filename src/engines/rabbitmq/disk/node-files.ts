// The files of a node outside its Ra systems.
import {statSync} from 'node:fs'
import {basename, join} from 'node:path'
import {contentOf, directoriesIn, filesIn} from '../../../base/io/node/live-files.ts'
import type {DiskFile, DiskProblem, NextStart} from '../../api.ts'
import {virtualHostFiles} from './classic-queues.ts'
import {NEEDS_DELETION, REFUSES} from './next-start.ts'
import {streamFiles} from './streams.ts'
import {parseTerms} from './term-text.ts'
import type {Term} from './terms.ts'

type Item = DiskFile | DiskProblem

interface TermFile {
  summary: string
  isValid(terms: Term[]): boolean
  nextStart: NextStart
}

const isOneList = (terms: Term[]): boolean => terms.length === 1 && Array.isArray(terms[0])

const SERIAL: TermFile = {
  summary: 'number of starts',
  isValid: terms => terms.length === 0 || (terms.length === 1 && typeof terms[0] === 'number'),
  nextStart: NEEDS_DELETION,
}
/** Only a node that keeps its metadata in Mnesia reads these. */
const OF_MNESIA: Readonly<Record<string, TermFile>> = {
  'cluster_nodes.config': {summary: 'nodes of the cluster', isValid: isOneList, nextStart: REFUSES},
  nodes_running_at_shutdown: {summary: 'running nodes', isValid: isOneList, nextStart: REFUSES},
}

const MNESIA_TABLE = /\.(DAT|DCD|DCL|LOG)$/
/** Mnesia's files about the nodes of the cluster. */
const OF_NODES = /\/(cluster_nodes\.config|nodes_running_at_shutdown|node-type\.txt)$/

/** The default before RabbitMQ 4.2. The migration to Khepri deletes Mnesia's files. */
export function usesMnesia(dir: string): boolean {
  return filesIn(dir).includes('schema.DAT')
}

export function* nodeFiles(dir: string): Generator<Item> {
  const termFiles: typeof OF_MNESIA = {rabbit_serial: SERIAL, ...(usesMnesia(dir) && OF_MNESIA)}
  for (const file of filesIn(dir).map(own => join(dir, own))) {
    const kind = Object.hasOwn(termFiles, basename(file)) && termFiles[basename(file)]
    const bytes = kind && contentOf(file)
    if (kind && bytes) yield* termFile(file, bytes, kind)
    else
      yield notChecked(file, MNESIA_TABLE.test(file) || OF_NODES.test(file) ? "Mnesia's metadata" : 'unknown content')
  }
  const vhosts = join(dir, 'msg_stores/vhosts')
  for (const vhost of directoriesIn(vhosts)) yield* virtualHostFiles(join(vhosts, vhost))
  for (const stream of directoriesIn(join(dir, 'stream'))) yield* streamFiles(join(dir, 'stream', stream))
  for (const other of directoriesIn(dir))
    if (!/^(coordination|quorum|msg_stores|stream)$/.test(other) && filesIn(join(dir, other)).length > 0)
      yield {file: join(dir, other), summary: 'unknown content', checked: false}
}

function* termFile(file: string, bytes: Buffer, {summary, isValid, nextStart}: TermFile): Generator<Item> {
  yield {file, bytes: bytes.length, summary, checked: true}
  const terms = parseTerms(bytes)
  if (typeof terms !== 'string' && isValid(terms)) return
  const why = typeof terms === 'string' ? terms : terms.length === 0 ? 'the file is empty' : 'unexpected content'
  yield {file, bytes: bytes.length, problem: 'corrupt', why, nextStart}
}

function notChecked(file: string, summary: string): DiskFile {
  const holdsData = !OF_NODES.test(file)
  return {file, bytes: statSync(file, {throwIfNoEntry: false})?.size, summary, checked: false, holdsData}
}
