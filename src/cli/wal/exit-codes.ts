import {EXIT, type ExitCode} from '../../base/errors.ts'

/** The exit code of `wal verify`. A file that cannot be read or judged is neither a pass nor a failure. */
export function exitOfVerdicts(verdicts: readonly string[], strict: boolean): ExitCode {
  const any = (...wanted: string[]): boolean => verdicts.some(verdict => wanted.includes(verdict))
  if (any('CORRUPT') || (strict && any('TORN', 'AMBIGUOUS', 'WARNING'))) return EXIT.failed
  if (any('UNREADABLE')) return EXIT.environment
  return any('UNKNOWN') ? EXIT.unknown : EXIT.ok
}

export function worstExit(codes: readonly ExitCode[]): ExitCode {
  return codes.includes(EXIT.failed) ? EXIT.failed : (codes.find(code => code !== EXIT.ok) ?? EXIT.ok)
}
