/**
 * Runs the member on the best provider of each core service, and keeps a change of providers from costing data.
 *
 * <p>{@link Registrations} orders the providers. {@link ProviderHooks} shows a wrapper only those after its own, and
 * {@link Rebinder} restarts the components that are bound to another than the best one. {@link WrapperRanks} tells the wrappers of one
 * bundle apart, and {@link ChainedLogs} passes on the calls that a wrapper of the WAL does not implement.
 *
 * <p>{@link ProviderFiles} remembers in the data directory which providers ran, and the {@link Holdings} that they left.
 * {@link ProviderGuard} makes a start wait for a missing provider, and {@link ProviderRun} lets {@link DataCheck} try a new one.
 */
@NullMarked
package dev.quoin.server.providers;

import org.jspecify.annotations.NullMarked;
