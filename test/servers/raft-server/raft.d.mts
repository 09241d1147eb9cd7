export class Raft {
  role: string
  commit: number
  constructor(options: {
    id: number
    peers: number[]
    storage: object
    send(to: number, message: object): void
    entriesPerMessage?: number
    mistake?: string
  })
  put(key: string, value: string, done: (outcome: string) => void): void
  receive(message: object): void
}
