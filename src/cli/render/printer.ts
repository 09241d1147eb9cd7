const CHUNK = 64 * 1024

/** Writes many lines to stdout in chunks. It yields between them, so that a closed pipe (`| head`) is noticed. */
export class Printer {
  #held: string[] = []
  #size = 0

  line(text: string): Promise<void> | undefined {
    this.#held.push(text, '\n')
    this.#size += text.length + 1
    return this.#size >= CHUNK ? this.flush() : undefined
  }

  async flush(): Promise<void> {
    if (this.#size === 0) return
    const text = this.#held.join('')
    this.#held = []
    this.#size = 0
    if (!process.stdout.write(text)) await new Promise(done => process.stdout.once('drain', done))
    await new Promise(done => setImmediate(done))
  }
}
