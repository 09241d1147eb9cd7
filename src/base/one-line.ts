/**
 * Makes untrusted text safe for a terminal: line breaks become ↵, tabs become spaces, and other control and bidi
 * characters become �.
 */
export function oneLine(text: string): string {
  // Most texts have neither.
  const line = /[\t\n\r\u2028\u2029]/.test(text)
    ? text.replace(/\r\n|[\n\r\u2028\u2029]/g, '↵').replaceAll('\t', ' ')
    : text
  return line.replace(/[\u0000-\u001f\u007f-\u009f\u200e\u200f\u2028\u2029\u202a-\u202e\u2066-\u2069]/g, '\ufffd')
}
