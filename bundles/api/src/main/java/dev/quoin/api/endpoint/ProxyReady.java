package dev.quoin.api.endpoint;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * A callback that the endpoint runs once its ports are open. A proxy registers it as a service, because a proxy has no
 * member to signal readiness.
 */
@ConsumerType
@FunctionalInterface
public interface ProxyReady extends Runnable {}
