/**
 * Everything that differs between operating systems: syncing, renaming, deleting and locking files, their modes, Unix
 * sockets, system files, error messages and command lines. Other code never asks on which system it runs.
 */
@NullMarked
package dev.quoin.os;

import org.jspecify.annotations.NullMarked;
