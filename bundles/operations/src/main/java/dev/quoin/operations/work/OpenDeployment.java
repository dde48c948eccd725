package dev.quoin.operations.work;

import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;

/** What a deployment that this member has not finished would undo. Thread-safe. */
public final class OpenDeployment {
    private final BundleContext context;
    private Set<Path> earlierJars = Set.of();
    private Set<String> newBundles = Set.of();
    private @Nullable ChangeNotice notice;

    public OpenDeployment(BundleContext context) {
        this.context = context;
    }

    /**
     * Both sets are empty when the deployment has ended.
     *
     * @param jars the jars to which its rollback returns
     * @param bundles the bundles that its rollback uninstalls, for which the member must not wait after a crash
     */
    public synchronized void set(Set<Path> jars, Set<String> bundles) {
        earlierJars = Set.copyOf(jars);
        if (!bundles.equals(newBundles)) {
            ChangeNotice earlier = notice;
            newBundles = Set.copyOf(bundles);
            notice = bundles.isEmpty() ? null : ChangeNotice.of(context, bundles);
            if (earlier != null) {
                earlier.close();
            }
        }
    }

    synchronized boolean installs(String bundle) {
        return newBundles.contains(bundle);
    }

    synchronized boolean returnsTo(Path jar) {
        return earlierJars.contains(jar);
    }
}
