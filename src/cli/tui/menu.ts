// A menu of commands. The host supplies the items, so the dashboard knows no fault or suite by name.
import {shellWord} from '../../base/shell-word.ts'

export type MenuName = 'Faults' | 'Suites'

/** A part of a command line that the user can change. It is left out while its value is empty. */
export interface Field {
  /** `arguments` are positional, an `option` is a flag with a value, and a `switch` is one without. */
  kind: 'arguments' | 'option' | 'switch'
  name: string
  summary: string
  value: string
  /** The values that the arrow keys select. */
  choices: readonly string[]
}

export interface MenuItem {
  /** A `fault` or `suite` runs on this cluster. A `command` runs as if it were typed after `:`. */
  kind: 'fault' | 'suite' | 'command'
  name: string
  summary: string
  /** The command line without the fields and the flag that selects the cluster. */
  command: string
  fields: readonly Field[]
  /** Why it does not apply to this cluster. */
  whyNot?: string
}

export interface Form {
  item: MenuItem
  /** The index of the selected field. */
  at: number
  /** The selected field has been edited, so typing extends its value instead of replacing it. */
  isEditing?: boolean
}

export interface Menu {
  name: MenuName
  items: readonly MenuItem[]
  filter: string
  /** An index into the matching items. */
  at: number
  form?: Form
}

/** Items that do not apply come last. */
export function openMenu(name: MenuName, items: readonly MenuItem[], lastFault: MenuItem | undefined): Menu {
  const again = name === 'Faults' && lastFault ? [repeated(lastFault, items)] : []
  const sorted = [...again, ...items].sort((a, b) => Number(a.whyNot !== undefined) - Number(b.whyNot !== undefined))
  return {name, items: sorted, filter: '', at: 0}
}

/** The fault with the user's values, but with another target if its node no longer suits it. */
function repeated(last: MenuItem, items: readonly MenuItem[]): MenuItem {
  const current =
    items.find(item => item.command === last.command && !item.whyNot) ??
    items.find(item => item.command === last.command)
  const target = current?.fields.find(field => field.name === 'target')
  const isStale = ({name, value}: Field): boolean =>
    name === 'target' &&
    /^\d+( --|$)/.test(value) &&
    !target?.choices.some(one => parseInt(one, 10) === parseInt(value, 10))
  const fields = last.fields.map(field => (target && isStale(field) ? target : field))
  return {...last, name: 'previous fault', fields, whyNot: current?.whyNot}
}

export function matchingItems({filter, items}: Menu): MenuItem[] {
  const words = filter.toLowerCase().split(' ')
  return items.filter(({name}) => words.every(word => name.toLowerCase().includes(word)))
}

export function commandOf({command, fields}: MenuItem): string {
  return [command, ...fields.filter(({value}) => value.trim() !== '').map(argumentsOf)].join(' ')
}

function argumentsOf({kind, name, value}: Field): string {
  const text = value.trim()
  if (kind === 'switch') return name
  if (kind === 'arguments') return text.split(/\s+/).map(shellWord).join(' ')
  return `${name}${text.startsWith('-') ? '=' : ' '}${shellWord(text)}`
}
