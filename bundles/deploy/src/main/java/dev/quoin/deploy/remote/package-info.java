/** The requests that this member makes to its peers, and those that it answers for its peers and for the command. */
@NullMarked
package dev.quoin.deploy.remote;

import org.jspecify.annotations.NullMarked;
