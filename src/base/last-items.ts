/** Keeps the last items of a stream for `--tail`, in bounded memory. */
export class LastItems<T> {
  readonly #count: number
  #items: T[] = []

  constructor(count: number) {
    this.#count = count
  }

  add(item: T): void {
    if (this.#items.push(item) > 2 * this.#count) this.#items = this.items
  }

  get items(): T[] {
    return this.#items.slice(Math.max(0, this.#items.length - this.#count))
  }
}
