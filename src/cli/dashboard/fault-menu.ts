// The fault menu. The catalogue supplies the entries, and the flags of their commands supply the fields.
import type {Command} from '@oclif/core'
import {SELECTOR_ROLES} from '../../base/contracts/action.ts'
import {type Lacks, unmetNeed} from '../../base/contracts/capabilities.ts'
import type {NodeView} from '../../base/contracts/supervisor-protocol.ts'
import type {NodeId} from '../../base/ids.ts'
import {invariant} from '../../base/invariant.ts'
import {selectorFlags} from '../../cluster/faults/arguments.ts'
import {type Action, actionArguments, definitionOf, hasTarget, presetsFor} from '../../cluster/faults/catalogue.ts'
import {frequentCrashPoints} from '../../cluster/faults/crash-point.ts'
import type {Preset} from '../../cluster/faults/definition.ts'
import {contractOf} from '../../engines/index.ts'
import {BaseCommand} from '../base.ts'
import {nodeFlags} from '../nodes.ts'
import {splitArguments} from '../split-arguments.ts'
import type {MenuContext} from '../tui/host.ts'
import type {Field, MenuItem} from '../tui/menu.ts'

/** The value of a switch that is set. */
const ON = 'on'

export function faultMenu(commands: readonly Command.Cached[], lacks: Lacks, context: MenuContext): MenuItem[] {
  return presetsFor(lacks, frequentCrashPoints(contractOf(context.snapshot))).map(preset => {
    const line = actionArguments(preset.action)
    const command = commands.find(one => `${line} `.startsWith(`${nameOf(one)} `))
    invariant(command !== undefined, 'every fault has a command', {line})
    const {positional, given} = parse(line.slice(nameOf(command).length), command)
    const targets = targetsOf(preset, context)
    return {
      kind: 'fault',
      name: preset.name,
      summary: command.summary ?? '',
      command: `chronik ${nameOf(command)}`,
      fields: [
        ...argumentFields(command, positional),
        ...(hasTarget(preset.action) ? [targetField(preset, command, targets, context)] : []),
        ...flagFields(command, given),
      ],
      whyNot: unmetNeed(lacks, preset.needs)?.reason ?? (targets.length === 0 ? whyNoTarget(preset) : undefined),
    }
  })
}

function nameOf({id}: Command.Cached): string {
  return id.replaceAll(':', ' ')
}

/** Unlike oclif's parser, this keeps each value as text. */
function parse(text: string, {flags, usage}: Command.Cached): {positional: string[]; given: Map<string, string>} {
  const words = splitArguments(text) ?? []
  const positional: string[] = []
  // The command has no terminal to ask on. Submitting the form confirms it.
  const given = new Map<string, string>(String(usage).includes('--yes') ? [['yes', ON]] : [])
  for (let i = 0; i < words.length; i++) {
    const [, name, value] = /^--([^=]+)(?:=(.*))?$/.exec(words[i]) ?? []
    if (name === undefined) positional.push(words[i])
    else given.set(name, flags[name].type === 'boolean' ? ON : (value ?? words[++i]))
  }
  return {positional, given}
}

/** The arguments before the nodes, named as in the usage line. */
function argumentFields({usage}: Command.Cached, values: readonly string[]): Field[] {
  const names = String(usage).split(' ')
  return values.map((value, i) => ({kind: 'arguments', name: names[i], summary: '', value, choices: []}))
}

/** The nodes that the fault can be aimed at, the best first: the selected one, unless another suits it better. */
function targetsOf({action, target}: Preset<Action>, {selected, snapshot}: MenuContext): NodeId[] {
  const isDown = ({state}: NodeView): boolean => ['stopped', 'killed', 'CRASHED', 'refused'].includes(state)
  const suits = (node: NodeView): boolean =>
    target === 'any' || !hasTarget(action) || isDown(node) === (target === 'down')
  const rank = ({id, state}: NodeView): number => (state === 'paused' && target !== 'any' ? 2 : id === selected ? 0 : 1)
  return snapshot.nodes
    .filter(suits)
    .sort((a, b) => rank(a) - rank(b))
    .map(node => node.id)
}

function whyNoTarget({target}: Preset<Action>): string {
  return target === 'down' ? 'needs a node that is down' : 'needs a running node'
}

function targetField(
  {action, target}: Preset<Action>,
  {flags}: Command.Cached,
  targets: readonly NodeId[],
  {group, snapshot}: MenuContext,
): Field {
  const field = {kind: 'arguments', name: 'target'} as const
  const ids = snapshot.nodes.map(node => node.id).filter(id => targets.includes(id))
  const [selected] = targets
  if (target === 'link') {
    const choices = ids.filter(id => id !== selected).flatMap(id => [`${selected}:${id}`, `${id}:${selected}`])
    return {...field, summary: 'A:B is the link from node A to node B', value: choices[0] ?? '', choices}
  }
  // With a node id, the group only selects files.
  const ofFiles = definitionOf(action)?.changesFiles ? group : undefined
  const selectors = [
    ...ids.map(id => ({nodes: [id], group: ofFiles})),
    ...SELECTOR_ROLES.filter(role => role in flags).map(role => ({
      role,
      group: isSelector(flags.topic) ? group : undefined,
    })),
  ]
  const choices = selectors.flatMap(who => selectorFlags(who) ?? [])
  const value = target === 'all' ? '--all' : (choices[ids.indexOf(selected)] ?? '')
  return {...field, summary: 'node ids, or a role such as --leader', value, choices}
}

/** The flags of the preset, then the command's other flags that can be combined with them. */
function flagFields({flags}: Command.Cached, given: ReadonlyMap<string, string>): Field[] {
  const isGiven = (name: string): boolean => given.has(name)
  const others = Object.values(flags)
    .filter(({name, hidden}) => !(hidden || isGiven(name) || isSelector(flags[name]) || name in BaseCommand.baseFlags))
    .filter(({dependsOn = []}) => dependsOn.every(isGiven))
  const preset = [...given.keys()].map(name => flags[name])
  const excluded = preset.flatMap(flag => flag.exclusive ?? [])
  return [...preset, ...others.filter(({name}) => !excluded.includes(name))].map(flag => {
    const field = {name: `--${flag.name}`, summary: flag.summary ?? '', value: given.get(flag.name) ?? ''}
    if (flag.type === 'boolean') return {...field, kind: 'switch', choices: ['', ON]}
    return {...field, kind: 'option', choices: flag.options ? ['', ...flag.options] : []}
  })
}

/** A command may give a flag such as `--topic` a meaning of its own. */
function isSelector(flag: Command.Flag.Cached | undefined): boolean {
  return Object.entries(nodeFlags).some(([name, {summary}]) => flag?.name === name && flag.summary === summary)
}
