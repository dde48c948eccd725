/**
 * This package serves the Maintenance service. It also raises and disarms the NOSPACE alarm as the free disk space and
 * the heap usage change.
 *
 * <p>{@code SpaceWatch} raises and disarms the alarm for the heap and the disk, and {@code OrphanedAlarms} disarms that
 * of a member that is removed or down. Both first ask the other voters for their {@code Conditions}
 * ({@code GET /quoin/conditions}).
 */
@NullMarked
package dev.quoin.server.service.maintenance;

import org.jspecify.annotations.NullMarked;
