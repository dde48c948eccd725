package dev.quoin.operations.work;

import dev.quoin.operations.bundles.BundleDependencies;
import dev.quoin.operations.bundles.MissingBundles;
import java.util.function.Supplier;
import org.osgi.framework.BundleContext;

/**
 * What {@link BundleUpdate} and {@link ProviderChange} need to change a bundle, check the result and roll back.
 *
 * @param engine supplies the name of the active storage engine
 */
public record UpdateContext(
        BundleContext framework,
        Overrides overrides,
        BundleDependencies needs,
        UpdateCheck check,
        MissingBundles missing,
        MemberHold hold,
        Readiness readiness,
        Launcher launcher,
        OperationThread thread,
        Supplier<String> engine,
        OpenDeployment deployment) {}
