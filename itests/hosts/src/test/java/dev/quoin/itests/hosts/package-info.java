/** Tests of Quoin in applications that choose their own libraries, and are built outside the reactor. */
@NullMarked
package dev.quoin.itests.hosts;

import org.jspecify.annotations.NullMarked;
