package dev.quoin.api.endpoint;

import org.osgi.annotation.versioning.ConsumerType;

/** Registered by a proxy, which has no member that could be ready. The endpoint runs it once its ports are open. */
@ConsumerType
@FunctionalInterface
public interface ProxyReady extends Runnable {}
