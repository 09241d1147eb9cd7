// Collects the changes of several messages, and stores them together, as a loop over etcd/raft's Ready does.

const BATCH_MS = 15
/** Raft leaves open whether the term and the vote of a batch are written before its entries, or after them. */
export const ORDERS = ['term-first', 'entries-first']

export class Batches {
  #order
  #write
  #records = []
  #outputs = []

  /** Without an order, each record is written at once. */
  constructor(order, write) {
    if (order !== undefined && !ORDERS.includes(order)) throw new Error(`Unknown order ${order}.`)
    this.#order = order
    this.#write = write
  }

  add(record) {
    if (this.#order === undefined) this.#write(record)
    else if (this.#records.push(record) === 1) setTimeout(() => this.#flush(), BATCH_MS)
  }

  /** A message or a response leaves the node only after the changes that precede it are stored. */
  whenStored(output) {
    if (this.#records.length === 0) output()
    else this.#outputs.push(output)
  }

  #flush() {
    const records = this.#records.splice(0)
    const hardState = records.filter(({term}) => term !== undefined).slice(-1)
    const ofLog = records.filter(({term}) => term === undefined)
    const ordered = this.#order === 'term-first' ? [...hardState, ...ofLog] : [...ofLog, ...hardState]
    for (const record of ordered) this.#write(record)
    for (const output of this.#outputs.splice(0)) output()
  }
}
