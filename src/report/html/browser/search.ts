// The interactive parts of a crash search's report.

/** Shows only the sites whose row contains every word that was typed. */
export function enableSiteFilter(): void {
  const filter = document.getElementById('site-filter')
  const [input, output] = [filter?.querySelector('input'), filter?.querySelector('output')]
  if (!filter || !input || !output) return
  const rows = [...document.querySelectorAll<HTMLTableRowElement>('.sites tbody tr')]
  const texts = rows.map(row =>
    [...row.cells]
      .map(cell => cell.textContent)
      .join(' ')
      .toLowerCase(),
  )
  filter.hidden = false
  input.addEventListener('input', () => {
    const words = input.value.toLowerCase().split(' ')
    for (const [at, row] of rows.entries()) row.hidden = !words.every(word => texts[at].includes(word))
    output.textContent = `${rows.filter(row => !row.hidden).length} of ${rows.length} shown`
  })
}

/** Scrolls each wide picture to its crash, and each long output to its end. */
export function scrollToCrashes(within: ParentNode): void {
  for (const box of within.querySelectorAll('.lanes .scroll'))
    box.scrollLeft = (box.querySelector<HTMLElement>('.crash')?.offsetLeft ?? 0) - 0.8 * box.clientWidth
  for (const output of within.querySelectorAll('.recovery pre')) output.scrollTop = output.scrollHeight
}
