export const ORDERS: readonly string[]

export class Batches<Change> {
  constructor(order: string | undefined, write: (record: Change) => void)
  add(record: Change): void
  whenStored(output: () => void): void
}
