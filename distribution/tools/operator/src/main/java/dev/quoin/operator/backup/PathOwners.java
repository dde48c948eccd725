package dev.quoin.operator.backup;

import dev.quoin.operator.model.InvalidSpecException;
import dev.quoin.operator.runtime.Migrations;
import dev.quoin.operator.runtime.Scope;
import dev.quoin.operator.runtime.Statuses;
import dev.quoin.operator.storage.Location;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.cache.Cache;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Two periodic or continuous backups with one path would delete each other's files. The first to write there owns the path,
 * until it is deleted or writes to another. Its status records that before the first write.
 */
final class PathOwners {
    private static final Comparator<EtcdBackup> AGE = Comparator.comparing(
                    (EtcdBackup it) -> it.getMetadata().getCreationTimestamp())
            .thenComparing(it -> it.getMetadata().getUid());

    private final KubernetesClient kubernetes;
    private final Scope scope;

    PathOwners(KubernetesClient kubernetes, Scope scope) {
        this.kubernetes = kubernetes;
        this.scope = scope;
    }

    /** Makes the backup the owner of its path, or throws. Only the operator that holds the Lease calls this. */
    synchronized void acquire(EtcdBackup backup, BackupSpec spec) throws InvalidSpecException {
        if (spec.periodic()) {
            check(backup, spec);
            Statuses.write(kubernetes, backup, backup.status().owning(identity(backup, spec.location())));
        }
    }

    /** Throws if another backup owns the path. Of two that both wrote there under an earlier release, the older does. */
    void check(EtcdBackup backup, BackupSpec spec) throws InvalidSpecException {
        if (!spec.periodic()) {
            return;
        }
        String path = identity(backup, spec.location());
        Optional<EtcdBackup> owner = scope.list(kubernetes, EtcdBackup.class).stream()
                .filter(other -> owned(other).equals(path))
                .min(AGE)
                .filter(other -> AGE.compare(other, backup) != 0);
        if (owner.isPresent()) {
            throw new InvalidSpecException(
                    spec.location().type().field() + ".path",
                    "is also used by the periodic EtcdBackup " + Cache.metaNamespaceKeyFunc(owner.get())
                            + "; choose another path");
        }
    }

    /** Empty for none. */
    private static String owned(EtcdBackup backup) {
        BackupStatus status = backup.status();
        if (status.ownedPath() != null) {
            return status.ownedPath();
        }
        BackupSpec spec;
        try {
            spec = BackupSpec.parse(backup.getSpec());
        } catch (InvalidSpecException e) {
            return "";
        }
        String path = spec.location().path(spec.location().key());
        boolean wrote = Migrations.hasWrittenTo(path, status.path(), spec.continuous() != null);
        return wrote && spec.periodic() ? identity(backup, spec.location()) : "";
    }

    private static String identity(EtcdBackup backup, Location location) {
        return location.identity(backup.getMetadata().getNamespace()).stream()
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(" "));
    }
}
