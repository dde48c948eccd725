package dev.quoin.server;

import dev.quoin.api.status.StatusSource;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Adds what the providers say of the data directory to the member's status in its cluster. */
@Component
public final class ProviderNotesComponent implements StatusSource {

    private final ProvidersComponent providers;

    @Activate
    public ProviderNotesComponent(@Reference ProvidersComponent providers) {
        this.providers = providers;
    }

    @Override
    public List<String> notes() {
        return providers.notes();
    }
}
