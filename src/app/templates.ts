import type {AppInput} from './config.ts'
import {Ids} from './ids.ts'
import {fill, type Placeholders} from './placeholders.ts'
import type {AppSpec, InputKind} from './spec.ts'

export const KEYS = 24

export interface Rendered extends AppInput {
  kind: number
  placeholders: Placeholders
}

/** Turns an input's number into its content. Topics take turns, and so do the templates of each topic. */
export class Templates {
  readonly #kinds: readonly InputKind[]
  /** The indexes of the kinds of each topic. */
  readonly #byTopic: number[][]
  readonly #withInts: boolean
  ids: Ids

  constructor({kinds, feed}: Pick<AppSpec, 'kinds' | 'feed'>) {
    this.#kinds = kinds
    this.#byTopic = [...new Set(kinds.map(k => k.topic))].map(topic =>
      kinds.flatMap((kind, n) => (kind.topic === topic ? [n] : [])),
    )
    this.#withInts = JSON.stringify([kinds, feed]).includes('{int}')
    this.ids = new Ids(this.#withInts)
  }

  /** This many consecutive inputs include every kind. */
  get cycle(): number {
    return this.#byTopic.length * Math.max(0, ...this.#byTopic.map(own => own.length))
  }

  /** Draws new ids until none of them occurs in the text. False: there are no such ids. */
  avoid(text: string): boolean {
    for (let attempt = 0; attempt < 1_000; attempt++) {
      if (this.ids.in(text).length === 0) return true
      this.ids = new Ids(this.#withInts)
    }
    return false
  }

  render(number: number, timestamp: number): Rendered {
    const own = this.#byTopic[number % this.#byTopic.length]
    const seq = Math.floor(number / this.#byTopic.length)
    const kind = own[seq % own.length]
    const {topic, key, value, headers} = this.#kinds[kind]
    const placeholders = {...this.ids.of(number), seq, key: seq % KEYS, time: timestamp}
    return {
      kind,
      topic,
      key: fill(key, placeholders),
      value: fill(value, placeholders),
      headers: Object.fromEntries(Object.entries(headers).map(([name, text]) => [name, fill(text, placeholders)])),
      placeholders,
    }
  }
}
