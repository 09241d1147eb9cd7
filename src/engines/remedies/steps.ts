// Remedies as data, and how they are combined into the steps that `wal verify` prints.
import {existsSync} from 'node:fs'
import {type FileTree, fileTreeOf} from '../../base/io/node/file-tree.ts'
import {isWithin} from '../../base/io/node/linked-files.ts'
import {distinct, some} from '../../base/lists.ts'
import type {Loss, NextStep} from '../api.ts'
import type {Commands} from './commands.ts'
import {stated} from './loss.ts'
import {scriptOf, VerifiedDirectory} from './script.ts'
import {type BrokerProcess, inUseSentence} from './users.ts'

/** What the files show about other nodes that hold the same data. */
export type Peers = 'none' | 'some' | 'unknown'

export interface DamagedNode {
  /** What is copied before anything is changed. Commands change only files in it. */
  dir: string
  /** Absent for a broker that locks a file while it runs. */
  broker?: BrokerProcess
}

export interface DamagedFile {
  file: string
  /** Identifies the log that the file belongs to. */
  log?: string
}

type Computed<Value, Damage, Node> = Value | ((damages: Damage[], node: Node) => Value)

export interface Remedy<Damage, Node> {
  id: string
  applies(damage: Damage, node: Node): boolean
  /** It also deals with all other damage of the node, or of the damage's `log`. */
  replaces?: 'node' | 'log'
  text: Computed<string, Damage, Node>
  /** Only where test/engines/remedies carries the remedy out. Undefined: there are only words for this damage. */
  commands?(damages: Damage[], node: Node): Commands | undefined
  /** Empty if nothing is lost. */
  losses: Computed<readonly Loss[], Damage, Node>
  source?: string
}

interface Part<Damage, Node> {
  remedy: Remedy<Damage, Node>
  damages: Damage[]
}

/** For damage in a part of a directory. */
export const VERIFY_WHOLE: NextStep = {
  remedies: ['verify-whole'],
  text: "Copy the node's whole directory, and run chronik wal verify on that. The remedy depends on its other files.",
  ...stated([]),
}

/** What cannot be read looks like damage, and cannot be copied either. */
export function makeReadable(unreadable: FileTree['unreadable']): NextStep {
  return {
    remedies: ['make-readable'],
    text:
      `Change nothing yet, because chronik cannot read ${some(unreadable.map(({path}) => path))}. Mount any missing ` +
      'disk, correct the links, or use an account that may read all files. Then verify again.',
    ...stated([]),
  }
}

/** Each step deals with all damage. `remedies` are ordered from the least loss to the most, and so are the steps. */
export function stepsOf<Damage extends DamagedFile, Node extends DamagedNode>(
  remedies: ReadonlyArray<Remedy<Damage, Node>>,
  damages: readonly Damage[],
  node: Node,
): NextStep[] {
  if (damages.length === 0) return []
  const tree = fileTreeOf(node.dir)
  if (tree.unreadable.length > 0) return [makeReadable(tree.unreadable)]
  const dir = new VerifiedDirectory(node.dir, tree, filesOf(damages), node.broker)
  const candidates = damages.map(damage => remedies.filter(remedy => remedy.applies(damage, node)))
  const steps = new Map<string, NextStep>()
  for (const [rank, remedy] of remedies.entries()) {
    if (!candidates.some(own => own.includes(remedy))) continue
    // Other damage gets its least loss, but does not ask again for a replacement that an earlier step has offered.
    const choices = candidates.map(own => {
      if (remedy.replaces === 'node' || own.includes(remedy)) return remedy
      const partial = own.filter(one => one.replaces !== 'node')
      return partial.find(one => !one.replaces || remedies.indexOf(one) > rank) ?? partial.at(0)
    })
    const replaced = new Map(damages.flatMap(({log}, i) => (choices[i]?.replaces ? [[log, choices[i]]] : [])))
    const chosen = damages.map(({log}, i) => (log !== undefined && replaced.get(log)) || choices[i])
    if (chosen.includes(undefined)) continue
    const parts = remedies
      .filter(one => chosen.includes(one))
      .map(one => ({remedy: one, damages: damages.filter((_, i) => chosen[i] === one)}))
    const key = parts.map(part => part.remedy.id).join()
    if (!steps.has(key)) steps.set(key, stepOf(parts, node, dir))
  }
  const worst = ({remedies: ids = []}: NextStep): number => remedies.findLastIndex(({id}) => ids.includes(id))
  const inUse = inUseSentence(node.dir, 'Stop the node and its automatic restarts, and verify again.', node.broker)
  return [...steps.values()].sort((a, b) => worst(a) - worst(b)).map(step => (inUse ? {...step, inUse} : step))
}

function stepOf<Damage extends DamagedFile, Node>(
  parts: ReadonlyArray<Part<Damage, Node>>,
  node: Node,
  dir: VerifiedDirectory,
): NextStep {
  const texts = parts.map(({remedy: {text}, damages}) => (typeof text === 'string' ? text : text(damages, node)))
  const losses = parts.flatMap(({remedy: {losses}, damages}) =>
    typeof losses === 'function' ? losses(damages, node) : losses,
  )
  const commands = parts.flatMap(({remedy, damages}) => {
    const isCopied = damages.every(({file}) => isWithin(file, dir.path))
    return (isCopied && remedy.commands?.(damages, node)) || []
  })
  const script = commands.length > 0 ? scriptOf(commands, dir) : undefined
  const sentences = [
    ...aboutEarlierCopy(dir),
    'Copy the directory.',
    ...aboutLinks(dir),
    ...texts,
    ...(script && commands.length < parts.length ? ['The commands do only a part of this.'] : []),
  ]
  return {
    remedies: parts.map(({remedy}) => remedy.id),
    text: sentences.join(' '),
    commands: script,
    ...stated(losses),
    source: parts.findLast(({remedy}) => remedy.source)?.remedy.source,
  }
}

/** The damage may be the work of an attempt that stopped halfway. */
function aboutEarlierCopy({defaultCopy}: VerifiedDirectory): string[] {
  if (!existsSync(defaultCopy)) return []
  return [`If an earlier step has failed, finish that one instead, or verify ${defaultCopy}, which may have more data.`]
}

function aboutLinks({tree}: VerifiedDirectory): string[] {
  if (tree.links.length === 0) return []
  const targets = some(distinct(tree.links.map(({target}) => target)))
  return [
    `Its symbolic links lead to ${targets}: the copy must have those files too, and this step may change them.`,
    'Where it removes a link, the broker then writes into the directory itself.',
  ]
}

export function filesOf(damages: readonly DamagedFile[]): string[] {
  return distinct(damages.map(({file}) => file))
}

/** Precedes a remedy that needs peers. */
export function doubtAbout(peers: Peers, what: string): string {
  return peers === 'unknown' ? `The files do not show whether ${what}. ` : ''
}
