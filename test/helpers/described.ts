// A snapshot accepts whatever it is renewed with. These functions fail if there is no text to take a snapshot of.
import {expect} from 'vitest'
import {messageOf} from '../../src/base/errors.ts'

/** The description of a problem, from a function that returns none if all is well. */
export function described(text: unknown): string {
  expect(text).toEqual(expect.stringMatching(/\S/))
  return text as string
}

/** The message of the error that `work` throws or rejects with. The error must have the fields of `shape`. */
export async function messageThrown(work: Promise<unknown> | (() => unknown), shape: object = {}): Promise<string> {
  const result = (async () => (typeof work === 'function' ? work() : work))()
  await expect(result).rejects.toMatchObject(shape)
  return result.then(String, messageOf)
}

/** Replaces each value, such as a path or a port, by its name. The text must contain all of them. */
export function withNames(text: unknown, values: Record<string, string | number>): string {
  let named = described(text)
  for (const [name, value] of Object.entries(values)) {
    expect(named).toContain(`${value}`)
    named = named.replaceAll(`${value}`, name)
  }
  return named
}
