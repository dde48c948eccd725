/**
 * This package routes the requests of other bundles and of other members to the services. Client requests are refused
 * until the member is ready. The watches that a bundle opens end with that bundle, and a failure in a bundle's callback
 * ends only that call.
 */
@NullMarked
package dev.quoin.server.dispatch;

import org.jspecify.annotations.NullMarked;
