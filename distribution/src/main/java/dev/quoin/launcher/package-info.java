/**
 * {@code bin/etcd}: turns flags into configurations, and starts a framework with the chosen features.
 *
 * <p>{@link dev.quoin.launcher.flags.CommandLine} and {@link dev.quoin.launcher.flags.Environment}, or else
 * {@link dev.quoin.launcher.flags.ConfigFile}, fill the {@link dev.quoin.settings.flags.Settings}.
 * {@link dev.quoin.launcher.flags.Validation} refuses what etcd refuses, in its words.
 * {@link dev.quoin.launcher.flags.Configurations} builds one dictionary for each PID.
 * {@link dev.quoin.launcher.framework.FeatureList} lists the bundles, which
 * {@link dev.quoin.launcher.process.ServerFramework} installs, configures and starts, in that order.
 *
 * <p>Every flag is defined once, in {@code flags.txt}. The launcher shares no class with the bundles in the framework,
 * and uses only OSGi's launch API, so it runs with any framework on the class path.
 */
@NullMarked
package dev.quoin.launcher;

import org.jspecify.annotations.NullMarked;
