/*
 * What Node.js cannot do for a crash state: extended attributes, sockets and named pipes. The input is a list of files,
 * each as a mode and the length of its block of attributes in four bytes each, the path with a zero byte, and the block.
 * src/disk/tracer/file-metadata.ts writes it. Both functions return an exit status.
 */
#pragma once

/** Prints the length of each file's block in four bytes, and the block. */
int print_attributes(void);
/** Creates the sockets and named pipes that are missing, and replaces the attributes of all files. */
int restore_metadata(void);
