package dev.quoin.karaf;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.karaf.features.DeploymentEvent;
import org.apache.karaf.features.DeploymentListener;
import org.apache.karaf.features.FeatureEvent;
import org.apache.karaf.features.FeaturesListener;
import org.apache.karaf.features.FeaturesService;
import org.apache.karaf.features.RepositoryEvent;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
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

    private final FeaturesService features;
    private final Configurations configurations;
    private final Path data;
    private final Release own;
    private final InstalledBundles bundles;
    private final Upgrades upgrades;
    private final DeploymentListener listener = this::deployed;

    /** Removing an archive causes no deployment if only another product's feature needs Quoin's. */
    private final FeaturesListener repositories = new FeaturesListener() {
        @Override
        public void featureEvent(FeatureEvent event) {}

        @Override
        public void repositoryEvent(RepositoryEvent event) {
            if (event.getType() == RepositoryEvent.EventType.RepositoryRemoved
                    && own.owns(event.getRepository().getURI())) {
                goBack();
            }
        }
    };

    /** False while Karaf repeats its last event for the new listener. */
    private volatile boolean listening;

    /** Whether no deployment ran when this component started, as at Karaf's own start. */
    private volatile boolean idle;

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
        configurations = new Configurations(admin);
        data = Path.of(context.getProperty("karaf.data"));
        own = new Release(
                Objects.requireNonNull(context.getBundle().getHeaders("").get("Quoin-Release")));
        bundles = new InstalledBundles(context);
        upgrades = new Upgrades(
                own,
                context.getDataFile("settled-" + own).toPath(),
                Choice.in(data, Path.of(context.getProperty("karaf.etc"))),
                bundles);
    }

    @Activate
    void activate() throws IOException {
        Archives archives = archives();
        Optional<Path> skipped = upgrades.skipped(archives);
        features.registerListener(listener);
        features.registerListener(repositories);
        listening = true;
        if (idle && resume(archives)) {
            return;
        }
        if (skipped.isEmpty()) {
            reconcile();
        } else if (kars != null) {
            new Thread(() -> install(archives, skipped.get()), "quoin-upgrade").start();
        }
    }

    private boolean resume(Archives archives) {
        try {
            return upgrades.resume(new InstalledFeatures(features), archives);
        } catch (Exception e) {
            LOG.error("cannot finish the change to another release of Quoin; restart Karaf to try again", e);
            return false;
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

    private void deployed(DeploymentEvent event) {
        if (!listening) {
            idle = event == DeploymentEvent.DEPLOYMENT_FINISHED;
            return;
        }
        if (event == DeploymentEvent.DEPLOYMENT_STARTED) {
            release();
        } else if (event == DeploymentEvent.BUNDLES_RESOLVED) {
            // Karaf has saved its state. A deployment in which a bundle fails to start sends no later event.
            reconcile();
        }
    }

    private void goBack() {
        try {
            upgrades.goBack(archives());
        } catch (IOException e) {
            LOG.error("cannot go back to another release of Quoin; touch its KAR file to install it", e);
        }
    }

    private void release() {
        try {
            bundles.release();
        } catch (BundleException e) {
            LOG.warn("Quoin's bundles may start in any order", e);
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
    void deactivate() {
        // Without an application, this bundle is gone before Karaf removes its repository.
        goBack();
        features.unregisterListener(listener);
        features.unregisterListener(repositories);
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
        Path storage = configurations.directories("(service.pid=org.apache.karaf.kar)", "karStorage").stream()
                .findFirst()
                .orElse(data.resolve("kar"));
        return new Archives(storage, configurations.directories("", "felix.fileinstall.dir"), kars);
    }
}
