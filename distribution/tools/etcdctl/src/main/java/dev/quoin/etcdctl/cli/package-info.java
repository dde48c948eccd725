/** What the commands of both API versions share: parsing, the terminal, Go's text formats, completion. */
@NullMarked
package dev.quoin.etcdctl.cli;

import org.jspecify.annotations.NullMarked;
