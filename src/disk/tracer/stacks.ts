// The stacks that native/stacks.h describes.
import {createHash} from 'node:crypto'
import {basename} from 'node:path'
import type {CallStack, CodeAddress, NamedFrame} from '../../base/contracts/source-lines.ts'

/** The stacks that a trace has had so far, by their keys. */
export type StoredStacks = Map<bigint, CallStack>

const PARSED_MAX = 20_000
/** Each check of a search has a trace of its own, with nearly the same stacks. */
const parsed = new Map<string, CallStack>()

export function parseStack(data: Buffer): CallStack {
  const text = data.toString('utf8')
  if (parsed.size > PARSED_MAX) parsed.clear()
  const stack = parsed.get(text) ?? stackOf(framesIn(text))
  parsed.set(text, stack)
  return stack
}

/** A module counts by its file name, so that the id is the same wherever a program is installed. */
export function stackOf(frames: CallStack['frames']): CallStack {
  const names = frames.map(frame =>
    'module' in frame ? `${basename(frame.module)}+${frame.address}` : `${frame.function}:${frame.line}`,
  )
  return {id: createHash('sha1').update(names.join('\n')).digest('hex').slice(0, 16), frames}
}

function framesIn(text: string): CallStack['frames'] {
  const fields = text.split('\0')
  return Array.from({length: Math.floor(fields.length / 3)}, (_, nth): CodeAddress | NamedFrame => {
    const [name, file, digits] = fields.slice(3 * nth, 3 * nth + 3)
    const position = Number(digits)
    if (name.startsWith('/')) return {module: name, address: position}
    return {runtime: 'jvm', function: name, ...(file !== '' && {file}), ...(position > 0 && {line: position})}
  })
}
