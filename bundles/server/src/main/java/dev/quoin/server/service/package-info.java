/**
 * This package holds what every service is built from. Each package below it implements one service, and has one
 * class, named {@code ...Module}, that builds the service and schedules its periodic tasks.
 */
@NullMarked
package dev.quoin.server.service;

import org.jspecify.annotations.NullMarked;
