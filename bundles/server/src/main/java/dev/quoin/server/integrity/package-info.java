/**
 * This package checks for corruption, scans checksums in the background, and fences a member whose data is wrong. It
 * also tracks the recovery of log entries that the member has lost.
 */
@NullMarked
package dev.quoin.server.integrity;

import org.jspecify.annotations.NullMarked;
