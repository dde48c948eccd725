/**
 * This package serves the Cluster service. It also transfers leadership, publishes this member's attributes, and
 * updates the cluster version during upgrades and downgrades.
 */
@NullMarked
package dev.quoin.server.service.cluster;

import org.jspecify.annotations.NullMarked;
