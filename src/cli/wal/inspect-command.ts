import {Flags} from '@oclif/core'
import {UsageError} from '../../base/errors.ts'
import {readSpecFile, specPath} from '../../cluster/supervisor/files/spec.ts'
import {type EngineRef, resolveEngine} from '../../engines/index.ts'
import {BaseCommand} from '../base.ts'
import {groupFlags, groupOf, type NodeChoice, nodeFlags, selectorOf} from '../nodes.ts'
import {selectedNodes} from '../selected-nodes.ts'
import type {Inspection} from './inspection.ts'
import {readerAndNodes} from './reader-choice.ts'
import {missingNodes, requireUnambiguous, targetsOf} from './targets.ts'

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

  /** Chooses the reader by the engine, or by the format of the files that the arguments name. */
  protected async inspect(flags: NodeChoice & {engine?: string}): Promise<Inspection> {
    const {name: cluster, dir} = this.place()
    const group = flags.topic === undefined && flags.partition === undefined ? undefined : groupOf(flags)
    requireUnambiguous(this.words, {cluster, dir})
    const args = await this.#argumentsOf(flags)
    const given = targetsOf(args, {cluster, dir})
    const stored = given.every(({node}) => node !== undefined) ? readSpecFile(specPath(dir)) : undefined
    const engine = flags.engine === undefined ? stored : await named(flags.engine)
    const {reader, targets, absent} = await readerAndNodes(given, engine, this.namesAbsentNodes)
    if (this.namesAbsentNodes && args.length === 0) absent.push(...missingNodes(dir))
    return {...this.screen, reader, targets, absent, group, hint: command => this.hint(command)}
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
