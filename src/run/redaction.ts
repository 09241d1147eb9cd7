// Keeps the secrets of a run out of its events and files, where a node, a service or a lab has printed them.

import {closeSync, existsSync, lstatSync, openSync, readdirSync, renameSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {echoRedactor, redactArguments, redactText, redactValue} from '../base/secrets.ts'
import {readSpecFile, specPath} from '../cluster/supervisor/files/spec.ts'
import {decompressedMembers, gzipMember} from '../lab/evidence/gzip-members.ts'
import {EVIDENCE_FILE} from '../lab/evidence/stored-evidence.ts'
import {piecesOf, wholeLines} from '../lab/evidence/text-files.ts'
import {redactRequest} from '../lab/request.ts'
import type {ResolvedRun} from './resolved-run.ts'
import {partOfFinding} from './runs.ts'

/** Programs compare the values of these fields, so a password such as "pass" must not change them. */
const IDENTIFIERS: ReadonlySet<string> = new Set(
  'say result check code id kind type what op do state role number suite engine lacks group outcome harm fault'.split(
    ' ',
  ),
)
const JSON_LINES = ['events.jsonl', 'history.jsonl', 'app.json']

type Redact = (text: string) => string

export class RunRedactor {
  /** Undefined: the run has no secrets. */
  readonly #redact: Redact | undefined

  /** `hostEnv`: the environment of the suite host, which its nodes may inherit. */
  constructor(run: ResolvedRun, hostEnv: NodeJS.ProcessEnv) {
    this.#redact = echoRedactor(secretsOf(run, hostEnv))
  }

  /** A copy of JSON data with its texts redacted. */
  data<T>(value: T): T {
    return this.#redact ? (redactData(value, this.#redact) as T) : value
  }

  /** Rewrites the logs and evidence of a run that has ended. Data directories are left as they are. */
  folder(dir: string): void {
    const redact = this.#redact
    if (!redact) return
    const jsonLines: Redact = text => (redact(text) === text ? text : text.replace(/[^\n]+/g, jsonLine))
    const jsonLine: Redact = line => {
      if (redact(line) === line) return line
      try {
        return JSON.stringify(redactData(JSON.parse(line), redact))
      } catch {
        // The host was killed while it wrote this line.
        return redact(line)
      }
    }
    const logs = [...filesIn(dir, 'nodes').filter(path => path.endsWith('.log')), ...filesIn(dir, 'service')]
    for (const path of ['suite-host.log', ...logs]) rewrite(join(dir, path), redact)
    for (const path of JSON_LINES) rewrite(join(dir, path), jsonLines)
    for (const path of textsOfFindings(dir)) rewrite(join(dir, path), path.endsWith('.jsonl') ? jsonLines : redact)
    rewrite(join(dir, EVIDENCE_FILE), jsonLines, {isGzip: true})
  }
}

export function secretsOf(
  {request, cluster, engineOptions, app, commandEnv}: ResolvedRun,
  hostEnv: NodeJS.ProcessEnv,
): string[] {
  const properties = (cluster ? readSpecFile(specPath(cluster.dir))?.engineOptions : engineOptions)?.properties
  // The service's options may come from its configuration file instead of the request.
  const named = [
    hostEnv,
    commandEnv,
    properties,
    app?.env,
    app?.extraEnv,
    ...(app?.kinds.map(kind => kind.headers) ?? []),
  ]
  const texts = [app?.feed, app?.done, app?.sent, app?.reset, app?.registry]
  return [
    redactRequest(request),
    redactArguments(app?.command ?? []),
    ...named.flatMap(values => Object.entries(values ?? {}).map(([name, value = '']) => redactValue(name, value))),
    ...texts.map(text => redactText(text ?? '')),
  ].flatMap(found => found.secrets)
}

function redactData(value: unknown, redact: Redact): unknown {
  if (typeof value === 'string') return redact(value)
  if (Array.isArray(value)) return value.map(item => redactData(item, redact))
  if (typeof value !== 'object' || value === null) return value
  return Object.fromEntries(
    Object.entries(value).map(([name, field]) => {
      const isIdentifier = IDENTIFIERS.has(name) && typeof field === 'string' && /^[\w./ -]{1,24}$/.test(field)
      return [name, isIdentifier ? field : redactData(field, redact)]
    }),
  )
}

function filesIn(dir: string, folder: string): string[] {
  if (!existsSync(join(dir, folder))) return []
  return readdirSync(join(dir, folder)).map(name => join(folder, name))
}

function textsOfFindings(dir: string, folder = ''): string[] {
  return filesIn(dir, folder)
    .filter(path => partOfFinding(path) === 'text')
    .flatMap(path => (lstatSync(join(dir, path)).isDirectory() ? textsOfFindings(dir, path) : path))
}

function rewrite(path: string, change: Redact, {isGzip = false} = {}): void {
  const stat = lstatSync(path, {throwIfNoEntry: false})
  if (!stat?.isFile()) return
  const temporary = `${path}.tmp`
  const fd = openSync(temporary, 'w', stat.mode & 0o700)
  try {
    for (const text of wholeLines(isGzip ? decompressedMembers(path) : piecesOf(path)))
      writeFileSync(fd, isGzip ? gzipMember(change(text)) : change(text))
  } finally {
    closeSync(fd)
  }
  renameSync(temporary, path)
}
