/**
 * This package serves the Maintenance service. It also raises and disarms the NOSPACE alarm as the free disk space and
 * the heap usage change.
 */
@NullMarked
package dev.quoin.server.service.maintenance;

import org.jspecify.annotations.NullMarked;
