/** Publishes the client as an OSGi service. */
@NullMarked
package dev.quoin.client.service;

import org.jspecify.annotations.NullMarked;
