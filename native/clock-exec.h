/* Gives a new program the vDSO of the clock. */
#pragma once

/**
 * The process is stopped at the event of its exec. It is left stopped before the program's first instruction. Returns
 * 0, or the status of its end if it was killed meanwhile.
 */
int install_vdso(int process);
