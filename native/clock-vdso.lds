/* One page that can be mapped as it is. The sizes are those of clock.h. */
PHDRS {
  text PT_LOAD FILEHDR PHDRS FLAGS(5);
  dynamic PT_DYNAMIC FLAGS(4);
}

SECTIONS {
  . = SIZEOF_HEADERS;
  .hash : { *(.hash) } :text
  .gnu.hash : { *(.gnu.hash) }
  .dynsym : { *(.dynsym) }
  .dynstr : { *(.dynstr) }
  .gnu.version : { *(.gnu.version) }
  .gnu.version_d : { *(.gnu.version_d) }
  .dynamic : { *(.dynamic) } :text :dynamic
  .text : { *(.rodata*) *(.text*) } :text
  HIDDEN(arguments = __ehdr_start + 4096 - 24);
  HIDDEN(shared = __ehdr_start + 4096);
  /DISCARD/ : { *(.eh_frame*) *(.note*) *(.comment) }
}

VERSION {
  LINUX_2.6 { global: __vdso_*; local: *; };
}
