/** Prometheus's text format, for the metrics of the member, the archiver and the operator. */
@NullMarked
package dev.quoin.common.prometheus;

import org.jspecify.annotations.NullMarked;
