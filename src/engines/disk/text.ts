import {basename} from 'node:path'

export function span(from: number | undefined, to: number | undefined): string {
  if (from === undefined || to === undefined) return '-'
  return from === to ? String(from) : `${from}-${to}`
}

/** `FILE@BYTE`, without the file's directory. */
export function position({file, at}: {file: string; at: number}): string {
  return `${basename(file)}@${at}`
}

/** `FILE@BYTE: why` */
export function damageText(damage: {file: string; at: number; why: string}): string {
  return `${position(damage)}: ${damage.why}`
}

/** Returns a function that shortens each of the paths by the parent directories that all of them share. */
export function distinctNames(paths: readonly string[]): (path: string) => string {
  const all = [...new Set(paths)].map(path => path.split('/'))
  let shared = 0
  while (all.length > 0 && all.every(parts => shared < parts.length - 1 && parts[shared] === all[0][shared])) shared++
  return path => path.split('/').slice(shared).join('/')
}
