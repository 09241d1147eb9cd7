import {Flags} from '@oclif/core'
import {UsageError} from '../../base/errors.ts'
import {readSpecFile, specPath} from '../../cluster/supervisor/files/spec.ts'
import {type EngineRef, resolveEngine} from '../../engines/index.ts'
import {rememberEngineFile} from '../../run/engine-files.ts'
import {nodeCopiesOf, type StoredEngine, storedEngineOf} from '../../run/stored-nodes.ts'
import {BaseCommand} from '../base.ts'
import {groupFlags, groupOf, type NodeChoice, nodeFlags, selectorOf} from '../nodes.ts'
import {selectedNodes} from '../selected-nodes.ts'
import {enclosingRun, keptOf, requireNoFollow, type StoredRun, storedRunIn} from '../stored-run.ts'
import type {Inspection} from './inspection.ts'
import {type ReaderAndNodes, readerAndNodes} from './reader-choice.ts'
import {storedReaderAndNodes} from './stored-reader.ts'
import {isNodeArgument, missingNodes, requireUnambiguous, type Target, targetsOf} from './targets.ts'

type InspectFlags = NodeChoice & {engine?: string; follow?: boolean}

export const logFlags = {
  ...nodeFlags,
  topic: {...groupFlags.topic, summary: 'read only the log of this topic'},
  partition: groupFlags.partition,
}

export const readerFlag = Flags.string({
  char: 'e',
  helpValue: 'ENGINE',
  summary: 'decode the directories with the `disk` function of this engine or engine file',
})

/** A command that reads data directories. */
export abstract class InspectCommand extends BaseCommand {
  /** Nodes without a log are left out, and listed in `Inspection.absent`. */
  protected readonly namesAbsentNodes: boolean = false

  /** The run whose disks `inspect` has opened. */
  protected storedRun: StoredRun | undefined

  /** Chooses the reader by the engine, or by the format of the files that the arguments name. */
  protected async inspect(flags: InspectFlags): Promise<Inspection> {
    const group = flags.topic === undefined && flags.partition === undefined ? undefined : groupOf(flags)
    const {run, rest} = storedRunIn(this.words, this.placeTyped)
    // With further paths, the folder of a run is one more path.
    this.storedRun = rest.every(isNodeArgument) ? run : undefined
    const found = await (this.storedRun ? this.#inRun(this.storedRun, rest, flags) : this.#inCluster(flags))
    return {...this.screen, ...found, group, hint: command => (this.storedRun ? undefined : this.hint(command))}
  }

  async #inRun(run: StoredRun, words: readonly string[], flags: InspectFlags): Promise<ReaderAndNodes> {
    requireNoFollow(run, flags)
    const copies = keptOf(run, nodeCopiesOf(run.dir), selectorOf(words, flags, this.id ?? ''))
    const targets = [...copies].map(([node, path]) => ({name: `n${node}`, node, path, isTyped: words.length > 0}))
    return this.#readerFor(targets, flags, storedEngineOf(run.dir))
  }

  /** The nodes of the selected cluster, and paths. */
  async #inCluster(flags: InspectFlags): Promise<ReaderAndNodes> {
    const {name: cluster, dir} = this.place()
    requireUnambiguous(this.words, {cluster, dir})
    const args = await this.#argumentsOf(flags)
    const given = targetsOf(args, {cluster, dir})
    const spec = given.every(({node}) => node !== undefined) ? readSpecFile(specPath(dir)) : undefined
    const [run, ...otherRuns] = new Set(given.map(({path}) => enclosingRun(path)))
    const stored = !spec && run !== undefined && otherRuns.length === 0 ? storedEngineOf(run) : undefined
    const found = await this.#readerFor(given, flags, stored, spec)
    if (this.namesAbsentNodes && args.length === 0) found.absent.push(...missingNodes(dir))
    return found
  }

  async #readerFor(
    given: readonly Target[],
    {engine}: InspectFlags,
    stored: StoredEngine | undefined,
    spec?: EngineRef,
  ): Promise<ReaderAndNodes> {
    const {namesAbsentNodes} = this
    if (engine !== undefined) {
      const own = await named(engine)
      if (stored && own.engineOptions?.file) rememberEngineFile(own.engineOptions.file.path)
      return readerAndNodes(given, {...own, nodes: stored?.nodes}, namesAbsentNodes)
    }
    return stored
      ? storedReaderAndNodes(given, stored, namesAbsentNodes)
      : readerAndNodes(given, spec, namesAbsentNodes)
  }

  /** The nodes and paths that were typed, or the nodes that a selector stands for. An empty list means all nodes. */
  async #argumentsOf(flags: NodeChoice): Promise<string[]> {
    const who = selectorOf([], flags, this.id ?? '')
    if (!who || !('role' in who)) return this.words
    if (this.words.length > 0)
      throw new UsageError(`Specify either nodes and paths or --${who.role}, not both.`, 'chronik help selectors')
    if (who.role === 'all') return []
    const nodes = await selectedNodes(who, this.existing().spec, () => this.supervisor())
    return nodes.map(node => `n${node}`)
  }
}

async function named(name: string): Promise<EngineRef> {
  const {engine, options} = await resolveEngine(name)
  if (!options.file && !engine.definition?.disk)
    throw new UsageError('--engine takes an engine file here. Built-in formats are detected.')
  return {engine: engine.name, engineOptions: options}
}
