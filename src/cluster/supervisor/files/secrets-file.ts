// The secrets with which a cluster's nodes have been started. Its supervisor lists them in a file of the cluster's
// directory, for the processes that report on the cluster. The file is never copied, and is deleted with the cluster.
import {appendFileSync, closeSync, fstatSync, openSync, readSync} from 'node:fs'
import {join} from 'node:path'
import {systemCode} from '../../../base/errors.ts'
import {knownSecrets} from '../../../base/redaction/known-secrets.ts'
import type {Secret} from '../../../base/secrets.ts'

const SECRETS_FILE = 'secrets.jsonl'

/** An open file stays readable when a supervisor that has failed to start removes its directory. */
const followed = new Map<string, {fd: number; readBytes: number}>()

/** In a supervisor: lists every secret that this process learns from now on. */
export function listSecretsIn(dir: string): void {
  const listed = new Set<string>()
  knownSecrets.onAdded(secrets => {
    const lines = [...new Set(secrets.map(({name, value}) => JSON.stringify({name, value})))]
    const added = lines.filter(line => !listed.has(line))
    if (added.length === 0) return
    // The first newline ends a line that a full disk has cut short.
    unlessSystemError(() => {
      appendFileSync(join(dir, SECRETS_FILE), `\n${added.join('\n')}\n`, {mode: 0o600})
      for (const line of added) listed.add(line)
    })
  })
}

/** Learns the secrets of this cluster, now and at each `readListedSecrets`. */
export function followSecretsOf(dir: string): void {
  readListedSecrets()
  if (followed.has(dir)) return
  unlessSystemError(() => followed.set(dir, {fd: openSync(join(dir, SECRETS_FILE), 'a+', 0o600), readBytes: 0}))
  readListedSecrets()
}

/** Learns what the supervisors have listed since the last call. */
export function readListedSecrets(): void {
  for (const [dir, file] of followed) {
    const {size, nlink} = fstatSync(file.fd)
    const bytes = Buffer.alloc(Math.max(0, size - file.readBytes))
    if (bytes.length > 0) readSync(file.fd, bytes, 0, bytes.length, file.readBytes)
    const lines = bytes.subarray(0, bytes.lastIndexOf('\n') + 1)
    file.readBytes += lines.length
    if (nlink === 0) {
      followed.delete(dir)
      closeSync(file.fd)
    }
    knownSecrets.add(lines.toString().split('\n').flatMap(secretOf))
  }
}

function secretOf(line: string): Secret[] {
  try {
    return line === '' ? [] : [JSON.parse(line)]
  } catch {
    return []
  }
}

/** A node must start on a full disk too. */
function unlessSystemError(work: () => void): void {
  try {
    work()
  } catch (error) {
    if (systemCode(error) === undefined) throw error
  }
}
