import {messageIn} from '../../engines/log-lines.ts'

const TIME_FIELD = /^(ts|time|@?timestamp)$/

/** A pane cuts a line at its width, which would leave nothing of the message of a line of JSON, such as etcd's. */
export function messageFirst(text: string): string {
  const message = text.startsWith('{') ? messageIn(text)?.text : undefined
  if (message === undefined) return text
  const {level, ...fields} = JSON.parse(text) as Record<string, unknown>
  const others = Object.entries(fields).filter(([name, value]) => value !== message && !TIME_FIELD.test(name))
  const pairs = others.map(([name, value]) => `${name}=${JSON.stringify(value)}`)
  return [...(typeof level === 'string' ? [level.toUpperCase()] : []), message, ...pairs].join(' ')
}
