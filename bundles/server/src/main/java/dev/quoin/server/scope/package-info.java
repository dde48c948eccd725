/**
 * The member as other bundles call it. Requests are refused until it serves, what a bundle registers ends with that bundle, and
 * a failure in another bundle's callback ends that call alone.
 */
@NullMarked
package dev.quoin.server.scope;

import org.jspecify.annotations.NullMarked;
