export const setup = 'mkdir conf other; echo old > conf/config'
export const check = 'v=$(cat conf/config); [ "$v" = new ] || { [ "$v" = old ] && ! grep -q saved; }'
export const save = (directory: string): string =>
  `set -e; echo new > conf/t; sync conf/t; mv conf/t conf/config; sync ${directory}; echo saved`
export const WRONG_DIRECTORY = {setup, check, run: save('other')}
