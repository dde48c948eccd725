package dev.quoin.karaf;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Dictionary;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.karaf.features.DeploymentEvent;
import org.apache.karaf.features.DeploymentListener;
import org.apache.karaf.features.FeaturesService;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.AnyService;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs {@link Upgrades} after each of Karaf's deployments, and offers its problems to the member's status. */
@Component(service = Supplier.class, property = "quoin.role=host-problems", immediate = true)
public final class UpgradeComponent implements Supplier<List<String>> {
    private static final Logger LOG = LoggerFactory.getLogger(UpgradeComponent.class);
    private static final String WATCHED = "felix.fileinstall.dir";

    private final FeaturesService features;
    private final ConfigurationAdmin admin;
    private final Path storage;
    private final Upgrades upgrades;
    private final DeploymentListener listener = this::deployed;

    /** False while Karaf repeats its last event for the new listener. */
    private volatile boolean listening;

    /** An object, because the interface is not there without the feature {@code kar}. */
    @Reference(
            service = AnyService.class,
            target = "(objectClass=org.apache.karaf.kar.KarService)",
            cardinality = ReferenceCardinality.OPTIONAL,
            policyOption = ReferencePolicyOption.GREEDY)
    private @Nullable Object kars;

    @Activate
    public UpgradeComponent(
            BundleContext context, @Reference FeaturesService features, @Reference ConfigurationAdmin admin) {
        this.features = features;
        this.admin = admin;
        Path data = Path.of(context.getProperty("karaf.data"));
        Release own = new Release(
                Objects.requireNonNull(context.getBundle().getHeaders("").get("Quoin-Release")));
        storage = data.resolve("kar");
        upgrades = new Upgrades(own, context.getDataFile("settled-" + own).toPath(), data.resolve("quoin-features"));
    }

    @Activate
    void activate() throws IOException {
        Archives archives = archives();
        Optional<Path> skipped = upgrades.skipped(archives);
        features.registerListener(listener);
        listening = true;
        if (skipped.isEmpty()) {
            reconcile();
        } else if (kars != null) {
            new Thread(() -> install(archives, skipped.get()), "quoin-upgrade").start();
        }
    }

    private static void install(Archives archives, Path file) {
        LOG.info("installing {}, which Karaf has skipped", file);
        try {
            archives.install(file);
        } catch (ReflectiveOperationException e) {
            LOG.error("cannot install {}; touch the file to try again", file, e);
        }
    }

    /** This event comes once Karaf has saved its state. A deployment in which a bundle fails to start sends no later one. */
    private void deployed(DeploymentEvent event) {
        if (listening && event == DeploymentEvent.BUNDLES_RESOLVED) {
            reconcile();
        }
    }

    private void reconcile() {
        try {
            upgrades.reconcile(new InstalledFeatures(features), archives());
        } catch (Exception e) {
            LOG.error("cannot make one release of Quoin the only one; uninstall the features of the other", e);
        }
    }

    @Deactivate
    void deactivate() throws IOException {
        features.unregisterListener(listener);
        upgrades.leave(archives());
    }

    @Override
    public List<String> get() {
        try {
            return upgrades.problems(archives());
        } catch (IOException e) {
            return List.of("cannot read Karaf's archives: " + e);
        }
    }

    private Archives archives() throws IOException {
        Configuration[] found;
        try {
            found = admin.listConfigurations("(" + WATCHED + "=*)");
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
        List<Path> watched = new ArrayList<>();
        for (Configuration configuration : found == null ? new Configuration[0] : found) {
            Dictionary<String, Object> properties = configuration.getProperties();
            watched.add(Path.of(String.valueOf(properties.get(WATCHED))));
        }
        return new Archives(storage, watched, kars);
    }
}
