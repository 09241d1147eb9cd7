/**
 * Makes untrusted text safe for a terminal, on one line. These are shown as escapes such as `\x1b` and `\u202e`:
 * C0, DEL and C1 (and so CSI, OSC 8, OSC 52 and DCS sequences), line separators, bidi controls, zero-width and tag
 * characters, and lone surrogates.
 */
export function sanitise(text: string): string {
  return text.replace(UNSAFE, unit => {
    const code = unit.codePointAt(0) ?? 0
    if (code < 0x100) return `\\x${code.toString(16).padStart(2, '0')}`
    return code > 0xffff ? `\\u{${code.toString(16)}}` : `\\u${code.toString(16).padStart(4, '0')}`
  })
}

/** Like `sanitise`, but keeps line feeds and tabs. */
export function sanitiseLines(text: string): string {
  return text.replace(/[^\n\t]+/g, sanitise)
}

const UNSAFE =
  /[\u0000-\u001f\u007f-\u009f\u00ad\u061c\u115f\u1160\u180e\u200b-\u200f\u2028-\u202e\u2060-\u206f\u3164\ufeff\uffa0\ufff9-\ufffb]|[\u{e0000}-\u{e007f}]|\p{Cs}/gu

/** Replaces the middle of a long text with `…`. */
export function shortened(text: string, width: number): string {
  if (text.length <= width) return text
  const keep = Math.max(0, width - 1)
  const tail = Math.floor(keep / 2)
  return `${text.slice(0, keep - tail)}…${tail > 0 ? text.slice(-tail) : ''}`
}
