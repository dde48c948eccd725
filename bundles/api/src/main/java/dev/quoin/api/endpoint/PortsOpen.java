package dev.quoin.api.endpoint;

import java.util.function.BooleanSupplier;
import org.osgi.annotation.versioning.ProviderType;

/** Tells whether the endpoint's ports are open. They open on a thread of their own, after this service is registered. */
@ProviderType
public interface PortsOpen extends BooleanSupplier {}
