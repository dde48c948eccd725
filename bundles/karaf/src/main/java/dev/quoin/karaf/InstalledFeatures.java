package dev.quoin.karaf;

import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.karaf.features.BundleInfo;
import org.apache.karaf.features.Dependency;
import org.apache.karaf.features.Feature;
import org.apache.karaf.features.FeatureState;
import org.apache.karaf.features.FeaturesService;
import org.apache.karaf.features.Repository;

/** Quoin's part of the state of Karaf's features service, whose methods declare {@link Exception}. */
final class InstalledFeatures {
    private static final Pattern REQUIREMENT = Pattern.compile("feature:(quoin(?:-[\\w-]+)?)/\\[(.+),\\2]");

    private final FeaturesService service;
    private final List<Repository> repositories;

    InstalledFeatures(FeaturesService service) throws Exception {
        this.service = service;
        this.repositories = List.of(service.listRepositories());
    }

    private Stream<Feature> features(Release release) {
        return repositories.stream()
                .filter(repository -> release.owns(repository.getURI()))
                .flatMap(repository -> Arrays.stream(repository.getFeatures()));
    }

    /** The releases of which a feature is installed. */
    List<Release> releases() {
        return repositories.stream()
                .flatMap(repository -> Release.of(repository.getURI().toString()).stream())
                .distinct()
                .filter(release -> features(release).anyMatch(service::isInstalled))
                .toList();
    }

    /** The names of the features that were asked for, as opposed to those that others depend on. */
    Set<String> chosen(Release release) {
        return new TreeSet<>(features(release)
                .filter(service::isRequired)
                .map(Feature::getName)
                .toList());
    }

    /** Also true after {@code feature:stop}, which leaves a feature resolved. */
    boolean wasStarted(Release release, String name) {
        return features(release).anyMatch(feature -> feature.getName().equals(name) && wasStarted(feature.getId()));
    }

    private boolean wasStarted(String id) {
        FeatureState state = service.getState(id);
        return state == FeatureState.Started || state == FeatureState.Resolved;
    }

    /** Whether Karaf still requires features of a release whose repository {@link #replace} has removed. */
    boolean hasAbandoned() {
        return abandonedRequirements().findAny().isPresent();
    }

    /** The names of those features, unless they were never started. */
    Set<String> abandoned() {
        Set<String> names = new TreeSet<>();
        abandonedRequirements()
                .filter(match -> wasStarted(match.group(1) + "/" + match.group(2)))
                .forEach(match -> names.add(match.group(1)));
        return names;
    }

    private Stream<Matcher> abandonedRequirements() {
        Set<String> root =
                new HashSet<>(service.listRequirements().getOrDefault(FeaturesService.ROOT_REGION, Set.of()));
        repositories.stream()
                .flatMap(repository -> Arrays.stream(repository.getFeatures()))
                .forEach(feature -> root.remove(requirement(feature)));
        return root.stream().map(REQUIREMENT::matcher).filter(Matcher::matches);
    }

    /**
     * Asks Karaf to run these features of one release, and nothing of the others. Karaf forgets the other releases'
     * repositories at once, and changes the bundles after its current deployment. So its own thread may call this.
     *
     * @throws IOException if that cannot work; nothing has been changed then
     */
    void replace(List<Release> others, Release release, Set<String> names) throws Exception {
        refuseIfNeeded(others);
        Set<URI> kept = new LinkedHashSet<>();
        for (Repository repository : service.listRequiredRepositories()) {
            URI uri = repository.getURI();
            kept.add(others.stream().anyMatch(other -> other.owns(uri)) ? release.counterpart(uri) : uri);
        }
        Map<String, Set<String>> requirements = new HashMap<>(service.listRequirements());
        Set<String> root = new HashSet<>(requirements.getOrDefault(FeaturesService.ROOT_REGION, Set.of()));
        Stream.concat(others.stream(), Stream.of(release))
                .flatMap(this::features)
                .forEach(feature -> root.remove(requirement(feature)));
        abandonedRequirements().forEach(match -> root.remove(match.group()));
        List<Feature> offered = offered(release, kept);
        Set<String> fetched = new HashSet<>();
        for (String name : names) {
            root.add(requirement(offered.stream()
                    .filter(feature -> feature.getName().equals(name))
                    .findFirst()
                    .orElseThrow(() -> new IOException(
                            "Quoin " + release + " has no feature " + name + "; uninstall that feature first"))));
            fetch(name, offered, fetched);
        }
        requirements.put(FeaturesService.ROOT_REGION, root);
        service.updateReposAndRequirements(kept, requirements, EnumSet.noneOf(FeaturesService.Option.class));
    }

    private void refuseIfNeeded(List<Release> others) throws Exception {
        for (Repository repository : repositories) {
            for (URI named : repository.getRepositories()) {
                if (Release.of(repository.getURI().toString()).isEmpty()
                        && others.stream().anyMatch(other -> other.owns(named))) {
                    throw new IOException("the feature repository " + repository.getURI() + " names " + named
                            + "; upgrade that repository instead");
                }
            }
        }
    }

    private List<Feature> offered(Release release, Set<URI> kept) throws Exception {
        Set<URI> own = new LinkedHashSet<>(kept);
        repositories.forEach(repository -> own.add(repository.getURI()));
        own.removeIf(uri -> !release.owns(uri));
        List<Feature> offered = new ArrayList<>();
        for (URI uri : own) {
            offered.addAll(List.of(service.createRepository(uri).getFeatures()));
        }
        return offered;
    }

    /**
     * Downloads the bundles of a feature and of those that it needs, because Karaf would not tell of a download that fails later.
     * An offline Karaf may lack the bundles of all other features.
     */
    private static void fetch(String name, List<Feature> offered, Set<String> fetched) throws IOException {
        for (Feature feature : offered) {
            if (!feature.getName().equals(name) || !fetched.add(name)) {
                continue;
            }
            for (Dependency needed : feature.getDependencies()) {
                fetch(needed.getName(), offered, fetched);
            }
            for (BundleInfo bundle : feature.getBundles()) {
                if (!bundle.isDependency() && !bundle.isBlacklisted()) {
                    URI.create(bundle.getLocation()).toURL().openStream().close();
                }
            }
        }
    }

    private static String requirement(Feature feature) {
        return "feature:" + feature.getName() + "/[" + feature.getVersion() + "," + feature.getVersion() + "]";
    }
}
