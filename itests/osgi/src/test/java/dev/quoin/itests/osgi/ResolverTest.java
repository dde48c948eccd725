package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import aQute.bnd.osgi.Processor;
import aQute.bnd.osgi.repository.ResourcesRepository;
import aQute.bnd.osgi.repository.XMLResourceParser;
import aQute.bnd.osgi.resource.ResourceUtils;
import biz.aQute.resolve.BndResolver;
import biz.aQute.resolve.ResolveProcess;
import biz.aQute.resolve.ResolverLogger;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Given only a feature's own bundles, bnd finds the rest in the distribution's index. {@link BndRunTest} runs such a set. */
@Tag("long")
final class ResolverTest {
    private static final Pattern FEATURE = Pattern.compile("(?s)<feature name=\"quoin-([^\"]+)\"(.*?)\n  </feature>");
    private static final Pattern OWN_BUNDLE = Pattern.compile("mvn:dev\\.quoin/([^/]+)/[^/<]+</bundle>");

    /** The feature {@code runtime} has these for all, but not every feature uses them. */
    private static final Set<String> RUNTIME =
            Set.of("api", "rpc", "lib.grpc", "lib.log", "env", "metrics", "settings");

    @Test
    void everyFeatureGetsTheBundlesOfTheFeaturesThatItDependsOn() throws Exception {
        ResourcesRepository index = new ResourcesRepository(XMLResourceParser.getResources(
                Features.HOME.resolve("index.xml").toFile()));
        assertThat(features()).hasSizeGreaterThan(20);
        for (MatchResult feature : features()) {
            String name = feature.group(1);
            Set<String> needed = new Features()
                    .expand(name).stream()
                            .map(jar -> jar.file().getParent().getParent())
                            .filter(artifact -> artifact.getParent().endsWith("dev/quoin"))
                            .map(artifact -> artifact.getFileName().toString())
                            .collect(Collectors.toCollection(TreeSet::new));
            boolean hasPorts = needed.contains("endpoint");
            if (!needed.contains("server")) {
                needed.removeAll(RUNTIME);
            }
            List<String> own = OWN_BUNDLE
                    .matcher(feature.group(2))
                    .results()
                    .map(bundle -> bundle.group(1))
                    .toList();
            Set<String> picked = resolve(index, own);
            assertThat(picked).as(name).containsAll(needed);
            if (hasPorts || Set.of("gateway", "console", "profiling").contains(name)) {
                assertThat(picked).as(name).contains("endpoint", "settings", "org.apache.felix.configadmin");
            }
            if (picked.contains("server")) {
                assertThat(picked).as(name).anyMatch(bundle -> bundle.startsWith("backend."));
            }
            if (name.matches("client|singleton|cluster-config|rsa-discovery|proxy")) {
                assertThat(picked).as(name).doesNotContain("server");
            }
        }
    }

    private static List<MatchResult> features() throws IOException {
        return FEATURE.matcher(Files.readString(Features.HOME.resolve("features/feature.xml")))
                .results()
                .toList();
    }

    /** The symbolic names, Quoin's without their prefix. */
    private static Set<String> resolve(ResourcesRepository index, List<String> roots) throws Exception {
        try (Processor run = new Processor();
                ResolverLogger log = new ResolverLogger()) {
            run.addBasicPlugin(index);
            run.setProperty("-runfw", "org.apache.felix.framework");
            run.setProperty("-runee", "JavaSE-17");
            run.setProperty("-runsystempackages", "sun.misc, sun.nio.ch");
            run.setProperty("-resolve.effective", "active");
            run.setProperty(
                    "-runrequires",
                    roots.stream()
                            .map(root -> "bnd.identity;id=dev.quoin." + root)
                            .collect(Collectors.joining(",")));
            return new ResolveProcess()
                    .resolveRequired(run, null, run, new BndResolver(log), new ArrayList<>(), log).keySet().stream()
                            .map(resource -> ResourceUtils.getIdentity(resource).replaceFirst("^dev\\.quoin\\.", ""))
                            .collect(Collectors.toCollection(TreeSet::new));
        }
    }
}
