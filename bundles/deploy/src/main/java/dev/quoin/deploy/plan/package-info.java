/** Pure functions that decide which member changes next, and by which operations. They use no I/O, threads or clock. */
@NullMarked
package dev.quoin.deploy.plan;

import org.jspecify.annotations.NullMarked;
