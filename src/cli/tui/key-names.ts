import type {Key} from './effects.ts'

/** The modifiers and special keys that ink reports. */
export interface InkKey {
  upArrow?: boolean
  downArrow?: boolean
  leftArrow?: boolean
  rightArrow?: boolean
  pageUp?: boolean
  pageDown?: boolean
  return?: boolean
  escape?: boolean
  tab?: boolean
  backspace?: boolean
  delete?: boolean
  ctrl?: boolean
  meta?: boolean
}

/** Converts ink's input to the key names of `keys.ts`. Fast typing arrives as one string, and is split into keys. */
export function keyNames(input: string, key: InkKey): Key[] {
  if (key.upArrow) return ['up']
  if (key.downArrow) return ['down']
  if (key.leftArrow) return ['left']
  if (key.rightArrow) return ['right']
  if (key.pageUp) return ['pageup']
  if (key.pageDown) return ['pagedown']
  if (key.return) return ['enter']
  if (key.escape) return ['escape']
  if (key.tab) return ['tab']
  // Terminals send DEL for Backspace.
  if (key.backspace || key.delete) return ['backspace']
  if (key.ctrl) return input === 'c' || input === 'u' ? [`ctrl-${input}`] : []
  if (key.meta) return []
  return [...input].flatMap(c => (c === '\r' || c === '\n' ? ['enter'] : c === '\t' ? ['tab'] : c < ' ' ? [] : [c]))
}
