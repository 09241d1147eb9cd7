// Tells the lines of a backtrace from the messages in a program's output.

/** A frame of Java, JavaScript or .NET, or the line with the source location of a frame of Rust. */
const AT = /^\s+(at \S.*[\d)\]>]( \{|,)?$|\.\.\. \d+ (more|common frames|lines matching))/
const GO_PLACE = /^\t\S.*\.(go|s|c):\d+( |$)/
export const GOROUTINE = /^goroutine \d+ .*\]:$/
const GO_OTHER = /^(runtime stack:|\.\.\..* frames elided\.\.\.)$/
const RUST_START = /^stack backtrace:$/i
const RUST_FRAME = /^\s+\d+: /
const RUST_NOTE = /^note: .*\bRUST_BACKTRACE=/
const PYTHON_FRAME = /^ {2}(File ".*", line \d+|\[Previous line repeated )/
const PYTHON_SOURCE = /^ {4}/

/** For each line, whether it is a frame of Go, Rust, Python, Java or Node.js, or a heading of such frames. */
export function areFrames(lines: readonly string[]): boolean[] {
  /** Matches the further lines of the current frame or backtrace, which are no frames by themselves. */
  let continuation: RegExp | undefined
  return lines.map((line, at) => {
    if (continuation?.test(line) || AT.test(line)) return true
    continuation = RUST_START.test(line) ? RUST_FRAME : PYTHON_FRAME.test(line) ? PYTHON_SOURCE : undefined
    if (continuation || GO_PLACE.test(lines[at + 1] ?? '')) return true
    return GO_PLACE.test(line) || GOROUTINE.test(line) || GO_OTHER.test(line) || RUST_NOTE.test(line)
  })
}

export function withoutFrames(lines: readonly string[]): string[] {
  const isFrame = areFrames(lines)
  return lines.filter((_, at) => !isFrame[at])
}
