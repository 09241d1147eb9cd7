// What a hook knows about the code that has made an operation.
import type {NamedFrame} from '../../../base/contracts/source-lines.ts'

export interface Caller {
  /** The innermost frame comes first. The list is empty if the frames are not known. */
  frames: readonly NamedFrame[]
  /** The id of the calling thread. Only Python's hook records it. */
  thread?: number
}

/** The innermost frames that all these stacks have. */
export function commonFrames(stacks: ReadonlyArray<readonly NamedFrame[]>): readonly NamedFrame[] {
  const [first = []] = stacks
  const end = first.findIndex((frame, at) => stacks.some(other => !isSame(frame, other[at])))
  return end < 0 ? first : first.slice(0, end)
}

function isSame(frame: NamedFrame, other: NamedFrame | undefined): boolean {
  return frame.line === other?.line && frame.file === other?.file && frame.function === other?.function
}
