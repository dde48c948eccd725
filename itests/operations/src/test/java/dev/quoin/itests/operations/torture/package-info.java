/** The torture test: clients of every kind against three members that are killed, restarted and updated. */
@NullMarked
package dev.quoin.itests.operations.torture;

import org.jspecify.annotations.NullMarked;
