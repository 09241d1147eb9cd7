// The stored runs of test/fixtures/runs: what `report check` reads of a run's folder, compressed into one file.
import {existsSync, mkdirSync, readFileSync, writeFileSync} from 'node:fs'
import {homedir, tmpdir} from 'node:os'
import {basename, dirname, join} from 'node:path'
import {brotliCompressSync, brotliDecompressSync, constants, gunzipSync, gzipSync} from 'node:zlib'
import {EVIDENCE_FILE} from '../../src/lab/evidence/stored-evidence.ts'
import type {Report} from '../../src/report/report.ts'
import {findRun, type RunEntry} from '../../src/run/runs.ts'
import {projectRoot} from '../helpers/chronik.ts'
import {tempDir} from '../helpers/temp-dir.ts'
import {NOTHING, neededEvidence} from './needed-evidence.ts'

export const STORED_RUNS = join(projectRoot, 'test/fixtures/runs')
const SUFFIX = '.json.br'

const FILES = ['report.json', EVIDENCE_FILE, 'events.jsonl', 'history.jsonl']
/** The highest quality would take five times as long. */
const COMPRESSION = {
  params: {[constants.BROTLI_PARAM_QUALITY]: 10, [constants.BROTLI_PARAM_LGWIN]: constants.BROTLI_MAX_WINDOW_BITS},
}

/**
 * Stores the run if the tests are run by `npm run test:record`. Call it only after the run has met its expectations.
 * If one of `checks` has failed, only the evidence that this failure needs is stored.
 */
export function recordRun(name: string, dir: string, checks: readonly string[] = []): void {
  if (!process.env.CHRONIK_TEST_RECORD) return
  const {selections, changedVerdicts} = neededEvidence(dir, checks)
  const counts = new Map<string, number>()
  const isNeeded = (line: string): boolean => {
    if (line === '') return true
    const [[kind, item]] = Object.entries<{number?: string}>(JSON.parse(line))
    const at = counts.get(kind) ?? 0
    counts.set(kind, at + 1)
    if (kind === 'judged') return !changedVerdicts.includes(item.number ?? '')
    return selections.get(kind)?.(item, at) ?? true
  }
  const files = FILES.filter(
    file => existsSync(join(dir, file)) && selections.get(basename(file, '.jsonl')) !== NOTHING,
  )
  const texts = files.map(file => {
    const bytes = readFileSync(join(dir, file))
    if (file !== EVIDENCE_FILE) return [file, withoutLocalPaths(String(bytes))]
    const lines = String(gunzipSync(bytes)).split('\n').filter(isNeeded)
    return [file, withoutLocalPaths(withFewerDigits(lines.join('\n')))]
  })
  store(name, texts)
}

/** For a run whose finding leaves no evidence, such as a lab's own assertion. */
export function recordReport(name: string, dir: string): void {
  if (process.env.CHRONIK_TEST_RECORD)
    store(name, [['report.json', withoutLocalPaths(readFileSync(join(dir, 'report.json'), 'utf8'))]])
}

function store(name: string, texts: string[][]): void {
  const path = join(STORED_RUNS, name + SUFFIX)
  mkdirSync(dirname(path), {recursive: true})
  writeFileSync(path, brotliCompressSync(JSON.stringify(Object.fromEntries(texts)), COMPRESSION))
}

/** Unpacks the run into a temporary folder, and opens it as a command would. */
export function storedRun(name: string): RunEntry & {report: Report} {
  const dir = tempDir()
  const packed = readFileSync(join(STORED_RUNS, name + SUFFIX))
  for (const [file, text] of Object.entries<string>(JSON.parse(String(brotliDecompressSync(packed)))))
    writeFileSync(join(dir, file), file === EVIDENCE_FILE ? gzipSync(text, {level: 1}) : text)
  return {...findRun(dir, dir), id: name} as RunEntry & {report: Report}
}

/** Times are most of the compressed size. Checks need no nanoseconds, and date a change by the run's clock alone. */
function withFewerDigits(evidence: string): string {
  return evidence
    .replace(/(?<=^\{"changes":\{)"sequence":\d+,"monotonicMs":[\d.]+,"wallMs":\d+,/gm, '')
    .replace(/(?<=(?:":|\[|,)\d+\.\d{3})\d+(?=[,\]}])/g, '')
}

function withoutLocalPaths(text: string): string {
  return text
    .replaceAll(`${projectRoot}/`, '/chronik/')
    .replaceAll(`${homedir()}/`, '/home/user/')
    .replaceAll(`${tmpdir()}/`, '/tmp/')
}
