/** Karaf's features files, which the launcher and the Pax Exam option read without Karaf. */
@NullMarked
package dev.quoin.common.karaf;

import org.jspecify.annotations.NullMarked;
