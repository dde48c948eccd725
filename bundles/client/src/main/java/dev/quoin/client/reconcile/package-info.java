/** What all recipes are built on: a loop that retries until the cluster has the desired state, whatever the caller does. */
@NullMarked
package dev.quoin.client.reconcile;

import org.jspecify.annotations.NullMarked;
