/** The operator's process: flags, leader election, and the registration of reconcilers. */
@NullMarked
package dev.quoin.operator;

import org.jspecify.annotations.NullMarked;
