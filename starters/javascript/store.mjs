// A stand-in for your library. It keeps its state in one JSON file, which each write replaces atomically.
import {closeSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'

const EMPTY = {
  // only kv
  pairs: [],
  // only log
  vote: [0, 0],
  first: 1,
  // only log queue
  values: [],
  // end only
}

export class Store {
  #directory

  constructor(directory) {
    this.#directory = directory
    // The last process may have died between a rename and its sync.
    withFile(directory, 'r', fsyncSync)
  }

  /** No file stays open between calls. */
  close() {}

  rewrite() {
    this.#update({})
  }

  // only kv
  get(key) {
    return new Map(this.#load().pairs).get(key)
  }

  keys() {
    return this.#load().pairs.map(([key]) => key)
  }

  put(keysAndValues) {
    const pairs = new Map(this.#load().pairs)
    for (let i = 0; i < keysAndValues.length; i += 2) pairs.set(keysAndValues[i], keysAndValues[i + 1])
    this.#update({pairs: [...pairs]})
  }

  delete(key) {
    this.#update({pairs: this.#load().pairs.filter(([other]) => other !== key)})
  }

  // only log
  read() {
    return this.#load()
  }

  append(index, added) {
    const {first, values} = this.#load()
    if (index !== first + values.length) throw new Error(`index ${index} does not follow the last entry`)
    this.#update({values: [...values, ...added]})
  }

  truncate(index) {
    const {first, values} = this.#load()
    this.#update({values: values.slice(0, index - first)})
  }

  compact(index) {
    const {first, values} = this.#load()
    if (index > first) this.#update({first: index, values: values.slice(index - first)})
  }

  vote() {
    return this.#load().vote
  }

  setVote(term, node) {
    this.#update({vote: [term, node]})
  }

  // only queue
  push(value) {
    this.#update({values: [...this.#load().values, value]})
  }

  pop() {
    const [oldest, ...values] = this.#load().values
    if (oldest !== undefined) this.#update({values})
    return oldest
  }

  // end only
  #load() {
    try {
      return JSON.parse(readFileSync(join(this.#directory, 'data'), 'utf8'))
    } catch (error) {
      if (error.code === 'ENOENT') return EMPTY
      throw error
    }
  }

  #update(changes) {
    const text = JSON.stringify({...this.#load(), ...changes})
    const temporary = join(this.#directory, 'data.tmp')
    withFile(temporary, 'w', file => {
      writeFileSync(file, text)
      fsyncSync(file)
    })
    renameSync(temporary, join(this.#directory, 'data'))
    withFile(this.#directory, 'r', fsyncSync)
  }
}

function withFile(path, flags, use) {
  const file = openSync(path, flags)
  try {
    use(file)
  } finally {
    closeSync(file)
  }
}
