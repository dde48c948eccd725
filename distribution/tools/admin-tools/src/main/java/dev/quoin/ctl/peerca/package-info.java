/** {@code quoin peer-ca}: makes and replaces the file of {@code --peer-ca-key-file}, and issues certificates from it. */
@NullMarked
package dev.quoin.ctl.peerca;

import org.jspecify.annotations.NullMarked;
