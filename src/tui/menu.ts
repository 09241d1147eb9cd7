// A menu of commands. The host supplies the items, so the dashboard knows no fault or suite by name.
import {shellWord} from '../base/shell-word.ts'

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
  const again = name === 'Faults' && lastFault ? [{...lastFault, name: 'previous fault'}] : []
  const sorted = items.toSorted((a, b) => Number(a.whyNot !== undefined) - Number(b.whyNot !== undefined))
  return {name, items: [...again, ...sorted], filter: '', at: 0}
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
