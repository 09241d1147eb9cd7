// The time that a program has printed in a stamped line. Its date, its zone and its clock are not trusted.

/** Minutes and seconds, with at least milliseconds. */
const PRECISE_TIME = /\d\d:(\d\d):(\d\d)[.,](\d{3,9})/
const SEARCHED_LENGTH = 120
/** The offset of every time zone is a multiple of this. */
const ZONE_STEP_MS = 15 * 60_000
/** How long a stamp may follow a line that it covers, on a busy machine. */
const BEFORE_STAMP_MS = 1_000
/** The clock of a file system is behind by up to one tick of the kernel. */
const AFTER_STAMP_MS = 20

/** A date and a time at the start of a line, which may follow a process id: `[4121] 2026/11/23 21:12:12.286253`. */
const LEADING_TIME =
  /^(?:\[\d+\] )?\[?\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z|[+-]\d\d:?\d\d)?\]?(?:\s|$)/

/** The line's own time, if it has a precise one that agrees with its stamp in some time zone. */
export function ownTimeNear(text: string, stampMs: number): number | undefined {
  const time = PRECISE_TIME.exec(text.slice(0, SEARCHED_LENGTH))
  if (!time) return undefined
  const inHourMs = Number(time[1]) * 60_000 + Number(`${time[2]}.${time[3]}`) * 1_000
  const ownMs = inHourMs + Math.round((stampMs - inHourMs) / ZONE_STEP_MS) * ZONE_STEP_MS
  return ownMs >= stampMs - BEFORE_STAMP_MS && ownMs <= stampMs + AFTER_STAMP_MS ? ownMs : undefined
}

/** For a line that is shown after the time of its stamp. */
export function withoutLeadingTime(text: string): string {
  return text.replace(LEADING_TIME, '')
}
