// The keys of a menu: first its list, then the form of the chosen item.

import {splitArguments} from '../../split-arguments.ts'
import {begun, type Key, only, type Pressed} from '../effects.ts'
import {commandOf, type Field, type Form, type Menu, type MenuItem, matchingItems} from '../menu.ts'
import type {Model} from '../model.ts'
import {edited, runLine} from './prompt.ts'
import {startVerify, verifyLine} from './verify.ts'

export function menuKey(model: Model, menu: Menu, key: Key, page: number): Pressed {
  if (!menu.form) return only({...model, menu: listKey(menu, key, page)})
  if (key === 'enter') return run({...model, menu: undefined}, menu.form.item)
  return only({...model, menu: {...menu, form: formKey(menu.form, key, page)}})
}

/** The complete command line of an item. */
export function lineOf(model: Model, item: MenuItem): string {
  if (item.kind === 'suite') return verifyLine(model, item.name)
  return commandOf(item) + (item.kind === 'fault' ? model.clusterFlag : '')
}

function listKey(menu: Menu, key: Key, page: number): Menu | undefined {
  if (key === 'escape') return undefined
  const items = matchingItems(menu)
  const item = items.at(menu.at)
  if (key === 'enter') return item && item.whyNot === undefined ? {...menu, form: {item, at: 0}} : menu
  const filter = edited(menu.filter, key)
  return {...menu, filter, at: filter === menu.filter ? moved(menu.at, items.length, key, page) : 0}
}

function formKey(form: Form, key: Key, page: number): Form | undefined {
  if (key === 'escape') return undefined
  const {item} = form
  const at = moved(form.at, item.fields.length, key, page)
  const field = item.fields.at(at)
  if (!field || at !== form.at) return {item, at}
  const set = (value: string): Form => ({at, item: {...item, fields: item.fields.with(at, {...field, value})}})
  if (key === 'left' || key === 'right') return set(nextChoice(field, key === 'left' ? -1 : 1))
  if (field.kind === 'switch') return key === ' ' ? set(nextChoice(field, 1)) : form
  const value = edited(field.value, key)
  if (value === field.value) return form
  const replaces = !form.isEditing && key !== 'backspace' && key !== ' '
  return {...set(replaces ? edited('', key) : value), isEditing: true}
}

function moved(at: number, count: number, key: Key, page: number): number {
  const by = {up: -1, down: 1, pageup: -page, pagedown: page}[key] ?? 0
  return Math.max(0, Math.min(count - 1, at + by))
}

function nextChoice({choices, value}: Field, by: number): string {
  return choices.at((choices.indexOf(value) + by) % choices.length) ?? value
}

function run(model: Model, item: MenuItem): Pressed {
  if (item.kind === 'suite') return startVerify(model, item.name)
  const line = lineOf(model, item)
  if (item.kind === 'command') return runLine(model, line)
  const started = begun({...model, lastFault: item}, line)
  const [, ...words] = splitArguments(line) ?? []
  return only(started.model, {effect: 'inject', id: started.id, words})
}
