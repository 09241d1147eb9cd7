/** The error that a function throws, or with which its promise rejects. */
export async function thrownBy(run: () => unknown): Promise<Error> {
  try {
    await run()
  } catch (error) {
    return error as Error
  }
  throw new Error('Nothing was thrown.')
}
