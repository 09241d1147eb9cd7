// A number with its noun, in the singular or the plural.
import {formatCount} from './units.ts'

/** `1 node`, `1200 nodes` */
export function count(n: number, one: string, many = `${one}s`): string {
  return `${n} ${n === 1 ? one : many}`
}

/** `1 byte`, `1,200 bytes` */
export function countWithCommas(n: number, one: string, many = `${one}s`): string {
  return `${formatCount(n)} ${n === 1 ? one : many}`
}
