// Distinguishes a crash from a deliberate exit. An abort, a failed assertion, a panic with the program's own message
// and an uncaught I/O exception are all common ways to exit on an error, so none of them is a crash.
import {constants} from 'node:os'

const CRASH_SIGNALS = ['SIGSEGV', 'SIGBUS', 'SIGILL', 'SIGFPE'] as const
/** A shell exits with this plus the number of the signal that ended its child. */
const SHELL_SIGNAL_BASE = 128
const RUST_PANIC_EXITS = ['exit 101', 'SIGABRT', 'exit 134']

const anyOf = (...patterns: RegExp[]): RegExp => new RegExp(patterns.map(({source}) => source).join('|'))

/** Reports that no process survives: of the JVM, sanitizers, glibc, the C++ library, Rust, cgo and .NET. */
const FATAL_REPORT = anyOf(
  /^# +SIG(SEGV|BUS|ILL|FPE) \(0x/,
  /^==\d+==ERROR: AddressSanitizer/,
  /^((free|malloc|realloc|munmap_chunk)\(\): (invalid|double|corrupted|unaligned)|double free or corruption)/,
  /^(corrupted (size vs|double-linked)|\*\*\* (stack smashing|buffer overflow) detected)/,
  /^(pure virtual method called|terminate called .* 'std::(out_of_range|length_error|bad_optional_access)')/,
  /^fatal runtime error: stack overflow/,
  /^SIG(SEGV|BUS|ILL|FPE): /,
  /^Unhandled exception\. System\.(NullReference|IndexOutOfRange|InvalidCast|DivideByZero)Exception/,
)
const GO = anyOf(
  /^panic: (runtime error|interface conversion|sync): /,
  /^panic: (assignment to entry in nil map|(send on|close of) (closed|nil) channel)/,
  /^fatal error: (fault$|unexpected signal|concurrent map|all goroutines are asleep|stack overflow|sync: )/,
)
const RUST = /index out of bounds|out of range for slice|attempt to .* (overflow|zero)|unwrap\(\)` on a `None`/
const JAVASCRIPT = /^(Type|Reference|Range)Error\b/
const PYTHON = /^(Attribute|Index|Key|Name|Recursion|Type|UnboundLocal|ZeroDivision)Error\b/
const JAVA =
  /^Exception in thread ".*" java\.\w+\.(NullPointer|\w*IndexOutOfBounds|ClassCast|Arithmetic|ConcurrentModification|StackOverflow)/

/** `how`: a signal, or `exit N`. */
export function isCrashSignal(how: string): boolean {
  return CRASH_SIGNALS.some(name => how === name || how === `exit ${SHELL_SIGNAL_BASE + constants.signals[name]}`)
}

/** Whether a process ended with a segmentation fault or a runtime error. `output` omits stack frames. */
export function isCrash(how: string, output: () => string[]): boolean {
  if (isCrashSignal(how)) return true
  if (how === 'exit 0' || how === 'SIGKILL' || how === 'SIGTERM') return false
  const lines = output()
  return lines.some(line => FATAL_REPORT.test(line)) || isRuntimePanic(how, lines) || endsWithRuntimeError(lines)
}

/** The first panic counts, because it causes the later ones. */
function isRuntimePanic(how: string, lines: string[]): boolean {
  if (GO.test(lines.find(line => /^(panic|fatal error): /.test(line)) ?? '')) return true
  const at = lines.findIndex(line => /\bpanicked at /.test(line))
  return at >= 0 && RUST_PANIC_EXITS.includes(how) && RUST.test(lines.slice(at, at + 2).join(' '))
}

/** Only an uncaught exception counts: a server may log one, continue, and exit deliberately later. */
function endsWithRuntimeError(lines: string[]): boolean {
  const nodeEnd = lines.findLastIndex(line => /^Node\.js v\d[\d.]*$/.test(line))
  if (nodeEnd >= 0) return JAVASCRIPT.test(lines.slice(0, nodeEnd).findLast(line => /^\[?\w*Error\b/.test(line)) ?? '')
  const [beforeLast, last = ''] = lines.filter(line => /^\S/.test(line)).slice(-2)
  if (beforeLast?.startsWith('Traceback ')) return PYTHON.test(last)
  return JAVA.test(lines.findLast(line => line.startsWith('Exception in thread "main"')) ?? lines.at(-1) ?? '')
}
