package dev.quoin.encryption;

import dev.quoin.api.env.Disk;
import dev.quoin.api.storage.DirectoryContents;
import dev.quoin.api.storage.DirectoryInspector;
import dev.quoin.api.storage.Stores;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/**
 * Refuses a directory with encrypted files while {@link Encryption} is off, so that nobody takes those files for damaged. It is
 * immediate because the member asks its inspectors every few seconds, and checks all components after each activation.
 */
@Component(immediate = true)
public final class MissingKeys implements DirectoryInspector {

    private final BundleContext context;
    private final Disk stored;

    /** Wires; nothing is read here. */
    @Activate
    public MissingKeys(
            BundleContext context,
            @Reference(target = Encryption.BELOW, policyOption = ReferencePolicyOption.GREEDY) Disk stored) {
        this.context = context;
        this.stored = stored;
    }

    @Override
    public void check(DirectoryContents contents) throws IOException {
        if (isEncryptionOn()) {
            return;
        }
        Map<Path, Header> headers = Inspection.headers(stored, contents);
        if (!headers.isEmpty()) {
            Map.Entry<Path, Header> first = headers.entrySet().iterator().next();
            throw first.getValue().refusal(first.getKey(), "but no keys are given; set --encryption-key-file");
        }
    }

    /** Asks the registry, because a reference could be bound after the member has seen the service. */
    private boolean isEncryptionOn() {
        ServiceReference<?>[] own = context.getBundle().getRegisteredServices();
        return own != null
                && Stream.of(own)
                        .anyMatch(service -> List.of((String[]) service.getProperty(Constants.OBJECTCLASS))
                                .contains(Stores.class.getName()));
    }
}
