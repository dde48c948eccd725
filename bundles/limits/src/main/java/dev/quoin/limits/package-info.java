/** A request filter that limits the requests and watchers of users, and the keys and bytes of prefixes. */
@NullMarked
package dev.quoin.limits;

import org.jspecify.annotations.NullMarked;
