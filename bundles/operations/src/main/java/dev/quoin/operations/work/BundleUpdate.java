package dev.quoin.operations.work;

import dev.quoin.api.operations.OperationException;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.common.manifest.BundleManifest;
import dev.quoin.common.resolve.BundleCheck;
import dev.quoin.operations.bundles.BundleDependencies;
import dev.quoin.operations.bundles.CoreProviders;
import dev.quoin.operations.bundles.InstalledBundles;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.framework.Version;
import org.osgi.framework.wiring.FrameworkWiring;

/**
 * Replaces a bundle with another version. If no other bundle imports its packages, it is stopped, updated and started;
 * a member that depends on it is stopped first and restarted afterwards. Otherwise, and for this bundle itself, the
 * launcher refreshes it together with its importers. If the new version fails the {@link UpdateCheck}, the previous one
 * is restored.
 *
 * <p>Meanwhile {@code Absence.replacing()} is true, so the APIs answer {@code UNAVAILABLE} or 503 instead of
 * {@code UNIMPLEMENTED} or 404. If the process ends during an update, the command waits up to 60 s, and then reports
 * that the member is not responding or has no record of the update.
 *
 * <p>With a class cache, bundles start on the JVM's class path. There the JVM does not enforce their imports, and the
 * classes of the first version stay loaded after an update. An updated bundle and its importers get their own class
 * loaders, which are collected after the next update.
 */
public final class BundleUpdate {

    private final UpdateContext context;

    public BundleUpdate(UpdateContext context) {
        this.context = context;
    }

    /** Refuses the bundles of the OSGi runtime, which cannot be changed while it runs. */
    public void check(Bundle target) throws OperationException {
        String name = InstalledBundles.name(target);
        if (BundleManifest.isOsgiRuntime(name)) {
            throw new OperationException(
                    name + " is part of the OSGi runtime and cannot be changed while it runs",
                    "Replace its jar in the distribution, and restart the member.");
        }
    }

    /** Returns the result message, or null if the launcher continues the operation. */
    public @Nullable String update(RunningOperation operation, Bundle target, @Nullable Path file)
            throws OperationException {
        if (file == null) {
            return replace(operation, target, context.overrides().of(target).orElse(null), null, false);
        }
        CandidateJar jar = CandidateJar.read(file, target);
        operation.now("replacing " + target.getVersion() + " with " + jar.version());
        Path staged = context.overrides().stage(target, file);
        return replace(
                operation, target, staged, staged, context.deployment().returnsTo(file) || isOriginal(target, file));
    }

    /** Returns the result message, or null if the launcher continues the operation. */
    public @Nullable String revert(RunningOperation operation, Bundle target) throws OperationException {
        if (context.overrides().place(target) != null
                && context.overrides().of(target).isEmpty()) {
            return "already at the distribution's version";
        }
        return replace(operation, target, null, null, true);
    }

    /** Whether a jar has the content of the one from which the bundle was installed. */
    private static boolean isOriginal(Bundle target, Path jar) {
        String location = target.getLocation().replaceFirst("^reference:", "");
        try {
            return location.startsWith("file:") && Files.mismatch(Path.of(URI.create(location)), jar) < 0;
        } catch (IOException | IllegalArgumentException e) {
            return false;
        }
    }

    /**
     * @param jar the jar to run; null for the distribution's
     * @param staged the same path if the jar is new, so that it is kept once it works; else null
     * @param back whether the jar ran before, so that it may lack what the present one has added
     */
    private @Nullable String replace(
            RunningOperation operation, Bundle target, @Nullable Path jar, @Nullable Path staged, boolean back)
            throws OperationException {
        if (isThisOne(target) || BundleDependencies.exportsToOthers(target)) {
            return exchange(operation, target, jar, staged, back);
        }
        State before = state(target, jar, operation.policy(), back);
        context.missing().replacing(true);
        boolean done = false;
        ChangeNotice notice = ChangeNotice.of(context.framework(), Set.of(InstalledBundles.name(target)));
        try (notice) {
            String end = inPlace(operation, target, jar, before, back);
            done = true;
            settle(target, jar, staged);
            return end;
        } finally {
            if (!done && staged != null) {
                context.overrides().discard(staged);
            }
            context.missing().replacing(false);
            context.missing().look();
        }
    }

    private void settle(Bundle target, @Nullable Path jar, @Nullable Path staged) throws OperationException {
        if (staged != null) {
            context.overrides().keep(target, staged);
        } else if (jar == null) {
            context.overrides().remove(target);
        }
    }

    /**
     * The state before the update.
     *
     * @param ran whether the bundle was active
     * @param member whether the member depends on the bundle
     * @param critical whether a failure of the bundle would end the process: the member or the ports depend on it
     */
    private record State(boolean ran, boolean member, boolean critical, Baseline baseline) {}

    private State state(Bundle target, @Nullable Path jar, OperationPolicy policy, boolean back)
            throws OperationException {
        boolean ran = target.getState() == Bundle.ACTIVE;
        boolean member = ran
                && context.needs().isRequiredByMember(target, context.engine().get());
        List<Bundle> changed = ran ? List.of(target) : List.of();
        boolean critical = member
                || context.check().holdsPorts(target)
                || (ran
                        && jar != null
                        && !InstalledBundles.isOurs(target)
                        && CandidateJar.read(jar).mayProvide());
        Readiness.Goal goal = critical ? context.readiness().goal() : Readiness.Goal.NONE;
        Baseline baseline = context.check().baseline(changed, changed, goal, policy);
        return new State(
                ran, member, critical, back ? baseline.ofQuoinWithout(changed, context.framework()) : baseline);
    }

    private String inPlace(RunningOperation operation, Bundle target, @Nullable Path jar, State before, boolean back)
            throws OperationException {
        Version version = target.getVersion();
        FailureHandler failureHandler =
                before.critical ? FailureHandler.begin(context.framework(), context.readiness()) : null;
        try {
            SafeCaller.run(
                    () -> {
                        turn(operation, target, jar, before, back);
                        context.check().verify(before.baseline, context.readiness()::failure);
                        if (before.critical && new CoreProviders(context.framework()).isThirdParty(target)) {
                            context.check().watchProviders(before.baseline, context.readiness()::failure);
                        }
                    },
                    e -> goBack(operation, target, before, failureHandler, OperationThread.explained(operation, e)));
        } finally {
            if (failureHandler != null) {
                failureHandler.end();
            }
            if (before.member) {
                // Even if the rollback failed: a container keeps running, and its user may repair the bundle.
                context.hold().begin();
            }
        }
        return version + " was replaced by " + target.getVersion()
                + switch (before.member ? before.baseline.member() : Readiness.Goal.NONE) {
                    case SERVING -> "; the member is serving again";
                    case STARTED ->
                        context.readiness().isReady() ? "; the member is serving" : "; the member waits for a quorum";
                    case NONE -> "";
                };
    }

    /** Stops, replaces and starts. After a failure the member stays stopped: it would start without the bundle. */
    private void turn(RunningOperation operation, Bundle target, @Nullable Path jar, State before, boolean back)
            throws OperationException {
        if (!before.member) {
            swap(target, jar, before, back);
            return;
        }
        operation.now("stopping the member");
        context.hold().end();
        StartStop.beforeMember(context.framework(), () -> swap(target, jar, before, back));
        operation.now("starting the member");
        context.readiness().expect();
        context.hold().begin();
    }

    private void swap(Bundle target, @Nullable Path jar, State before, boolean back) throws OperationException {
        if (before.ran && back) {
            StartStop.haltAnyway(target);
        } else if (before.ran) {
            StartStop.halt(target);
        }
        if (before.critical) {
            context.readiness().expect();
        }
        content(target, jar);
        String advice = "Build it against the installed versions (quoin bundles --all).";
        BundleCheck resolved = BundleCheck.resolve(List.of(target), wiring());
        // A conflict between providers is left to the start, if there is one, because the framework then explains it.
        if (before.ran ? resolved.foundMissing() : !resolved.passed()) {
            throw new OperationException(resolved.describe("; "), advice);
        }
        if (before.ran) {
            StartStop.start(target, advice);
        }
    }

    private void goBack(
            RunningOperation operation,
            Bundle target,
            State before,
            @Nullable FailureHandler failureHandler,
            OperationException cause)
            throws OperationException {
        operation.now("the update failed (" + cause.reason() + "); rolling back");
        new Rollback(context.check(), context.readiness(), context.launcher())
                .run(
                        operation,
                        before.baseline,
                        failureHandler,
                        cause,
                        () -> turn(
                                operation,
                                target,
                                context.overrides().of(target).orElse(null),
                                before,
                                true));
        throw new OperationException(cause.reason() + "; rolled back to the previous version", cause.advice(), cause);
    }

    private static void content(Bundle target, @Nullable Path jar) throws OperationException {
        try {
            if (jar == null) {
                target.update();
            } else {
                try (InputStream in = Files.newInputStream(jar)) {
                    target.update(in);
                }
            }
        } catch (BundleException | IOException e) {
            throw new OperationException(
                    "the framework rejects " + (jar == null ? "the distribution's jar" : jar) + ": " + e.getMessage(),
                    "Check that it is a valid OSGi bundle.",
                    e);
        }
    }

    private @Nullable String exchange(
            RunningOperation operation, Bundle target, @Nullable Path jar, @Nullable Path staged, boolean back)
            throws OperationException {
        Map<String, Object> request = new HashMap<>();
        request.put("operation", operation.name());
        request.put("bundle", target.getBundleId());
        Baseline baseline = context.check()
                .baseline(
                        List.of(target),
                        wiring().getDependencyClosure(List.of(target)),
                        context.readiness().goal(),
                        operation.policy());
        request.put(
                "baseline", (back ? baseline.ofQuoinWithout(List.of(target), context.framework()) : baseline).toMap());
        putIfThere(request, "jar", jar);
        putIfThere(request, "former", context.overrides().of(target).orElse(null));
        putIfThere(request, "staged", staged);
        putIfThere(request, "place", context.overrides().place(target));
        operation.now(
                isThisOne(target)
                        ? "the launcher is restarting the bundle"
                        : "refreshing the bundle and all that import its packages");
        ChangeNotice notice = ChangeNotice.of(context.framework(), Set.of(InstalledBundles.name(target)));
        Optional<CompletableFuture<String>> end = context.launcher().exchange(request);
        if (end.isEmpty()) {
            notice.close();
            throw new OperationException(
                    InstalledBundles.name(target) + " cannot be updated by this command in a container: "
                            + (isThisOne(target) ? "it runs the command" : "other bundles import its" + " packages"),
                    "Use the container's update and refresh commands.");
        }
        context.missing().replacing(true);
        context.thread().follow(operation, end.orElseThrow().whenComplete((text, failure) -> {
            notice.close();
            // Has no effect if this bundle was refreshed too: the new revision has its own MissingBundles.
            context.missing().replacing(false);
            context.missing().look();
        }));
        return null;
    }

    private FrameworkWiring wiring() {
        return context.framework().getBundle(0).adapt(FrameworkWiring.class);
    }

    private boolean isThisOne(Bundle target) {
        return target.equals(context.framework().getBundle());
    }

    private static void putIfThere(Map<String, Object> request, String key, @Nullable Path path) {
        if (path != null) {
            request.put(key, path);
        }
    }
}
