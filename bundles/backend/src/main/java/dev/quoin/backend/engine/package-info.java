/** The boundary to a storage engine. Code behind it sees only Quoin's exceptions, whatever the engine throws. */
@NullMarked
package dev.quoin.backend.engine;

import org.jspecify.annotations.NullMarked;
