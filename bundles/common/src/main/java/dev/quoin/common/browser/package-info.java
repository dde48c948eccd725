/** Keeps web pages away from Quoin's HTTP ports. */
@NullMarked
package dev.quoin.common.browser;

import org.jspecify.annotations.NullMarked;
