/** Carries out the planners' decisions on one member. All I/O is behind interfaces, so that a simulation can crash it anywhere. */
@NullMarked
package dev.quoin.deploy.rollout;

import org.jspecify.annotations.NullMarked;
