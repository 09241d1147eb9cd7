// Keeps the secrets of a run out of its files, where a node, a service or a lab has printed them.

import {closeSync, lstatSync, openSync, readdirSync, readFileSync, renameSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {CRASH_STATES_DIR} from '../base/contracts/crash-search.ts'
import {FINDINGS_DIR} from '../base/contracts/finding.ts'
import {redactData} from '../base/redaction/data.ts'
import {knownSecrets} from '../base/redaction/known-secrets.ts'
import {decompressedMembers, gzipMember} from '../lab/evidence/gzip-members.ts'
import {piecesOf, wholeLines} from '../lab/evidence/text-files.ts'

/** Copies of data directories are evidence byte for byte. */
const DISK = new RegExp(`^(nodes/[^/]+|service-state|(${CRASH_STATES_DIR}|${FINDINGS_DIR})/[^/]+/n\\d+)/`)
/** Generated code, and the configuration that it starts a node with, have variables in place of secrets. */
const CODE = /\.(ts|mjs|sh)$|\/config\//
/** The folders of other runs, which redact their own. */
const OTHER_RUNS = 'runs'
/** Larger files of a disk are not searched, because a run may have gigabytes of preallocated logs. */
const SEARCHED_BYTES_MAX = 4 << 20

type Change = (text: string) => string

/** Rewrites the logs and the evidence of a run that has ended. */
export function redactFolder(dir: string): void {
  if (knownSecrets.all.length === 0) return
  for (const path of filesIn(dir)) {
    if (DISK.test(path) || CODE.test(path)) continue
    const file = join(dir, path)
    if (path.endsWith('.log') || path.startsWith('service/')) rewrite(file, text => knownSecrets.redactOutput(text))
    else if (/\.jsonl(\.gz)?$/.test(path)) rewrite(file, jsonLines)
    else if (path.endsWith('.json')) rewrite(file, json, () => [readFileSync(file, 'utf8')])
    else rewrite(file, text => knownSecrets.redact(text))
  }
}

/** The files of the copied data directories that hold a secret. */
export function diskFilesWithSecrets(dir: string): string[] {
  if (knownSecrets.all.length === 0) return []
  return filesIn(dir).filter(path => {
    const file = join(dir, path)
    return DISK.test(path) && lstatSync(file).size <= SEARCHED_BYTES_MAX && hasSecret(readFileSync(file, 'utf8'))
  })
}

function hasSecret(text: string): boolean {
  return knownSecrets.spansIn(text).length > 0
}

function jsonLines(text: string): string {
  return hasSecret(text) ? text.replace(/[^\n]+/g, json) : text
}

function json(text: string): string {
  if (!hasSecret(text)) return text
  try {
    return JSON.stringify(redactData(JSON.parse(text)))
  } catch {
    // The host was killed while it wrote this.
    return knownSecrets.redact(text)
  }
}

/** Symbolic links are not followed. */
function filesIn(dir: string, folder = ''): string[] {
  return readdirSync(join(dir, folder), {withFileTypes: true}).flatMap(entry => {
    const path = join(folder, entry.name)
    if (entry.isDirectory()) return path === OTHER_RUNS ? [] : filesIn(dir, path)
    return entry.isFile() ? path : []
  })
}

function chunksOf(file: string): Iterable<string> {
  return wholeLines(file.endsWith('.gz') ? decompressedMembers(file) : piecesOf(file))
}

/** A file without secrets keeps its bytes, which need not be text. */
function rewrite(file: string, change: Change, read = chunksOf): void {
  if (!changes(read(file), change)) return
  const temporary = `${file}.tmp`
  const fd = openSync(temporary, 'w', lstatSync(file).mode & 0o700)
  try {
    for (const text of read(file)) writeFileSync(fd, file.endsWith('.gz') ? gzipMember(change(text)) : change(text))
  } finally {
    closeSync(fd)
  }
  renameSync(temporary, file)
}

function changes(chunks: Iterable<string>, change: Change): boolean {
  for (const text of chunks) if (change(text) !== text) return true
  return false
}
