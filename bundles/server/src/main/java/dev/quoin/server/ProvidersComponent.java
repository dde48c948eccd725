package dev.quoin.server;

import dev.quoin.api.endpoint.ServiceRoles;
import dev.quoin.api.providers.Provider;
import dev.quoin.api.providers.ProviderChange;
import dev.quoin.api.providers.Providers;
import dev.quoin.api.providers.StorageProviders;
import dev.quoin.server.providers.FrameworkProviders;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.runtime.ServiceComponentRuntime;

/** Keeps the components bound to the best providers of the core services, for as long as this bundle runs. */
@Component(
        immediate = true,
        service = {ProvidersComponent.class, Providers.class})
public final class ProvidersComponent implements Providers {
    private final FrameworkProviders providers;
    private volatile boolean active;

    @Activate
    public ProvidersComponent(BundleContext context, @Reference ServiceComponentRuntime runtime) {
        providers = new FrameworkProviders(
                context, runtime, () -> StartConditions.isMet(context, ServiceRoles.BUNDLES_STARTED));
    }

    @Activate
    void start() {
        active = true;
        providers.open();
    }

    @Deactivate
    void stop() {
        active = false;
        providers.close();
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindChange(ProviderChange change) {
        providers.begin(change);
    }

    void unbindChange(ProviderChange change) {
        providers.end(change, active);
    }

    @Override
    public List<Provider> list() {
        return providers.list();
    }

    @Override
    public Set<String> required() {
        return providers.required();
    }

    @Override
    public boolean isSettled() {
        return providers.isSettled();
    }

    @Override
    public List<String> notes() {
        return providers.notes();
    }

    @Override
    public boolean needsRewrite() throws IOException {
        return providers.needsRewrite();
    }

    @Override
    public StorageProviders forTool(Path dataDirectory, Path walDirectory) throws IOException {
        return providers.forTool(dataDirectory, walDirectory);
    }

    FrameworkProviders all() {
        return providers;
    }
}
