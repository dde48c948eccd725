package dev.quoin.itests.architecture;

import aQute.bnd.version.Version;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The line between the API and Quoin's inner seams, as the built manifests draw it.
 *
 * @param promised the exported packages that have a version of their own
 * @param inner the exported packages that have the release's version
 */
record ApiLine(Set<String> promised, Set<String> inner) {
    static final List<String> BUNDLES = List.of("api", "rpc", "client");

    static ApiLine built() throws IOException {
        ApiLine line = new ApiLine(new TreeSet<>(), new TreeSet<>());
        for (String name : BUNDLES) {
            BuiltBundle bundle = BuiltBundle.of(name);
            Version release = new Version(bundle.text("Bundle-Version")).getWithoutQualifier();
            bundle.header("Export-Package")
                    .forEach((exported, attributes) -> (new Version(attributes.getVersion()).equals(release)
                                    ? line.inner()
                                    : line.promised())
                            .add(exported));
        }
        return line;
    }
}
