declare module 'erlang_js' {
  export const Erlang: {
    /** Calls back synchronously, unless the term is compressed. */
    binary_to_term(data: Buffer, callback: (error: Error | undefined, term: unknown) => void): void
  }
}
