/** Lets equal strings share their memory. */
export class StringPool {
  readonly #strings = new Map<string, string>()

  intern<T extends string>(text: T): T {
    const known = this.#strings.get(text)
    if (known === undefined) this.#strings.set(text, text)
    return (known ?? text) as T
  }
}
