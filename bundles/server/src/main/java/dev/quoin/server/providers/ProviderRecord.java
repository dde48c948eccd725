package dev.quoin.server.providers;

import static java.util.Objects.requireNonNull;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The content of {@code member/snap/providers}. A service without a third party's provider had Quoin's own.
 *
 * @param providers those of the last run that was not on trial, each service's best one first
 * @param onTrial those of a later run, whose change has neither succeeded nor been undone; else null
 */
record ProviderRecord(
        int version, List<ThirdParty> providers, @Nullable List<ThirdParty> onTrial, Holdings left) {

    static final int VERSION = 1;

    /** Stands for the record of a directory that etcd, a restore or a release before 1.5.0 has written. */
    static final ProviderRecord NONE = new ProviderRecord(VERSION, List.of(), null, Holdings.NONE);

    ProviderRecord {
        providers = List.copyOf(providers);
        onTrial = onTrial == null ? null : List.copyOf(onTrial);
        requireNonNull(left);
    }

    /** Returns the providers of the last run. */
    List<ThirdParty> last() {
        return onTrial == null ? providers : onTrial;
    }

    /** Returns a bundle's providers in the last run in which it had any. */
    List<ThirdParty> lastOf(String bundle) {
        List<ThirdParty> latest = of(bundle, last());
        return latest.isEmpty() ? of(bundle, providers) : latest;
    }

    private static List<ThirdParty> of(String bundle, List<ThirdParty> all) {
        return all.stream().filter(provider -> provider.bundle().equals(bundle)).toList();
    }
}
