/** Endpoint discovery for Remote Service Admin. */
@NullMarked
package dev.quoin.rsa.discovery;

import org.jspecify.annotations.NullMarked;
