import type {DirectedLink} from '../base/contracts/faults.ts'
import {UsageError} from '../base/errors.ts'
import {oneLine} from '../base/one-line.ts'
import {nodeOf} from './nodes.ts'

/** Parses `1:2,3:1`, which are the links from n1 to n2 and from n3 to n1. */
export function parseLinks(text: string, command: string): DirectedLink[] {
  return text.split(',').map(link => {
    const ends = /^([^:]+):([^:]+)$/.exec(link)
    if (!ends) throw new UsageError(`Invalid link "${oneLine(link)}": name both of its ends, as in 1:2`)
    return [nodeOf(ends[1], command), nodeOf(ends[2], command)]
  })
}
