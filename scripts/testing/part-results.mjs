// The end of the long tier's output.

/** @typedef {import('./reporter.ts').Totals & {name: string, seconds: number}} PartResult */

/**
 * A table of the parts, then the reasons for skipped tests, then the sum.
 * @param {PartResult[]} results
 * @param {number} wallSeconds The time of the whole run. It is less than the total if parts ran at the same time.
 * @returns {string[]}
 */
export function closingLines(results, wallSeconds) {
  const total = {
    name: 'total',
    seconds: sum(results.map(result => result.seconds)),
    passed: sum(results.map(result => result.passed)),
    failed: sum(results.map(result => result.failed)),
    skipped: results.flatMap(result => result.skipped),
  }
  return [
    '',
    row('PART', 'RESULT', ['PASSED', 'FAILED', 'SKIPPED', 'MINUTES']),
    ...[...results, total].map(resultRow),
    row('wall time', '', ['', '', '', inMinutes(wallSeconds)]),
    '',
    ...results.flatMap(skipLines),
    `${total.passed} passed, ${total.failed} failed`,
  ]
}

/**
 * 1 if a test failed, or else 3 if one was skipped. 2 is for a mistake in the command line.
 * @param {PartResult[]} results
 */
export function exitCodeOf(results) {
  if (results.some(result => result.failed > 0)) return 1
  return results.some(result => result.skipped.length > 0) ? 3 : 0
}

/** @param {PartResult} result */
function resultRow({name, passed, failed, skipped, seconds}) {
  let word = 'pass'
  if (failed > 0) word = 'FAIL'
  else if (skipped.length > 0) word = 'INCOMPLETE'
  return row(name, word, [passed, failed, skipped.length, inMinutes(seconds)])
}

/** @param {number} seconds */
function inMinutes(seconds) {
  return (seconds / 60).toFixed(1)
}

/**
 * @param {string} name
 * @param {string} result
 * @param {Array<string | number>} figures
 */
function row(name, result, figures) {
  return name.padEnd(20) + result.padEnd(10) + figures.map(figure => String(figure).padStart(9)).join('')
}

/** @param {PartResult} result */
function skipLines({name, skipped}) {
  return [...new Set(skipped)].map(reason => {
    const count = skipped.filter(other => other === reason).length
    return `NOT RUN  ${count} ${count === 1 ? 'test' : 'tests'} of ${name}: ${reason}`
  })
}

/** @param {number[]} numbers */
function sum(numbers) {
  return numbers.reduce((a, b) => a + b, 0)
}
