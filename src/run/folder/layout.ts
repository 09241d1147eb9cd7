// The places at which a run writes into its folder, and how the file at each place begins.
import {CRASH_STATES_DIR, PROGRESS_FILE} from '../../base/contracts/crash-search.ts'
import {FINDINGS_DIR} from '../../base/contracts/finding.ts'
import {LOG_CAPTURES_FILE} from '../../lab/evidence/log-captures/file.ts'
import {type Entry, entriesOf} from './entries.ts'

export const INVENTORY_FILE = 'inventory.json'
export const SHARD_FILE = 'shard.json'
/** What a run of `explore` did, as data and as a lab. */
export const SCHEDULE_FILE = 'schedule.json'
export const SCHEDULE_LAB = 'schedule.ts'

export interface Place {
  /** `data`: a folder that a node or a service has filled, or anything in it. `run`: the folder of another run. */
  kind: 'file' | 'folder' | 'data' | 'run'
  /** Matches the beginning of the file, decompressed. Absent: it holds a program's output. */
  begins?: RegExp
  /** It is a record for programs, which people do not edit. */
  isRecord?: boolean
}

const record = (begins: RegExp): Place => ({kind: 'file', begins, isRecord: true})
const FILE: Place = {kind: 'file'}
const FOLDER: Place = {kind: 'folder'}
const DATA: Place = {kind: 'data'}
const LAB: Place = {kind: 'file', begins: /^import \{lab\b.*\} from 'chronik\/lab'$/m}

const AT_TOP: ReadonlyMap<string, Place> = new Map([
  [INVENTORY_FILE, record(/^\{\s*"schema": ?1,\s*"chronik": ?"\d[^"]*",\s*"(writer|entries)":/)],
  ['report.json', record(/^\ufeff?\{\s*"schema": ?1,\s*"chronik": ?"\d/)],
  ['report.xml', record(/^<\?xml .*\n<testsuites name="chronik[ "]/)],
  ['report.html', record(/^<!doctype html>.*(class="eyebrow">|<title>)chronik\b/s)],
  [
    'report.md',
    {
      kind: 'file',
      begins: /^# .*: (pass|fail|unknown|partial|lost|warning|accepted|interrupted|miss|n\/a|not applicable)\b/i,
    },
  ],
  ['plan.json', record(/^\{\s*"suite": ?"[^"]*",\s*("seed": ?"[^"]*",\s*"cluster"|"engine": ?"[^"]*",\s*"before"):/)],
  [SHARD_FILE, record(/^\{\s*"schema": 1,\s*"chronik": "\d/)],
  [PROGRESS_FILE, record(/^\{"schema":\d+,"identity":\{/)],
  ['evidence.jsonl.gz', record(/^\{"evidence":\d+[,}]/)],
  ['history.jsonl', record(/^(\{"op":\d+,"at":|$)/)],
  ['events.jsonl', record(/^(\{"number":\d+,"wallMs":|$)/)],
  [LOG_CAPTURES_FILE, record(/^(\{"atMs":.*?"groups":|$)/)],
  ['app.json', record(/^\{"source":"\w+","inputTopics":/)],
  [SCHEDULE_FILE, record(/^\{.*"incidents":\[/)],
  [SCHEDULE_LAB, LAB],
  ['suite-host.log', FILE],
  ...['nodes', 'service', 'service-state', 'runs', CRASH_STATES_DIR, FINDINGS_DIR].map(name => [name, FOLDER] as const),
])

const FINDING = String.raw`(${CRASH_STATES_DIR}/\d+-|${FINDINGS_DIR}/)[\w-]+`
const OF_FINDING = String.raw`n\d+\.log|start\.sh|repeat\.mjs|(stacks|printed|history|requests|response)\.txt|(history|calls)\.jsonl`

const BELOW: ReadonlyArray<readonly [RegExp, Place]> = (
  [
    [String.raw`runs/(\d+-[^/]+|advice-\d+)`, {kind: 'run'}],
    [String.raw`nodes/n\d+\.(log|times\.json)`, FILE],
    [String.raw`nodes/n\d+(-(\d+|end|before|after))?(/.+)?`, DATA],
    [String.raw`service/[\w-]*instance-\d+\.log`, FILE],
    [String.raw`service-state/[\w-]*instance-\d+(/.+)?`, DATA],
    [String.raw`${CRASH_STATES_DIR}/exit-\d+-n\d+\.log`, FILE],
    [String.raw`${FINDINGS_DIR}/(undecided|without-restart)\.md`, FILE],
    [FINDING, FOLDER],
    [String.raw`${FINDING}\.ts`, LAB],
    [String.raw`${FINDING}\.run\.json`, {kind: 'file', begins: /^\{\s*"schema": 1,\s*"suite":/}],
    [String.raw`${FINDING}/(report\.md|${OF_FINDING})`, FILE],
    [String.raw`${FINDING}/(n\d+|config)(/.+)?`, DATA],
  ] as const
).map(([pattern, place]) => [new RegExp(`^${pattern}$`, 's'), place])

/** Undefined if no run writes an entry of this path and type. */
export function placeOf({path, stats}: Entry): Place | undefined {
  const at = (one: string): Place | undefined => AT_TOP.get(one) ?? BELOW.find(([paths]) => paths.test(one))?.[1]
  // A file is replaced by way of `NAME.tmp` or `.NAME.tmp`, which a killed run may leave half written.
  const isDraft = path.endsWith('.tmp') && at(path.slice(0, -'.tmp'.length).replace(/^\./, ''))?.kind === 'file'
  const place = isDraft ? FILE : at(path)
  if (place?.kind === 'data') return place
  return (place?.kind === 'file' ? stats.isFile() : stats.isDirectory()) ? place : undefined
}

/** The entries of a run's folder, without those within foreign folders and within the folders of other runs. */
export function entriesOfRun(dir: string): Entry[] {
  return entriesOf(dir, folder => ['folder', 'data'].includes(placeOf(folder)?.kind ?? ''))
}
