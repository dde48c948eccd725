package dev.quoin.api.providers;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A service that the member is built from, and that another bundle can wrap or replace. Later releases may add constants. */
public enum CoreService {
    /** The file system. */
    DISK("disk", "env", "Disk"),
    /** The write-ahead log. */
    WAL("WAL", "wal", "WriteAheadLogs"),
    /** The {@code .snap} files. */
    SNAPSHOT_FILES("snapshot files", "snapshot", "SnapshotFiles"),
    /** The bbolt files of checkpoints and backups. */
    DATABASE_IMAGES("database images", "snapshot", "DatabaseImages"),
    /** The consensus algorithm. */
    RAFT("Raft", "raft", "Rafts"),
    /** The keys, their revisions, watches and leases. */
    MVCC("MVCC", "mvcc", "MvccStores"),
    /** The v2 tree, which also holds the membership. */
    V2_STORE("v2 store", "v2store", "V2Stores"),
    /** The users, roles and tokens. */
    AUTH("authentication", "auth", "AuthStores"),
    /** The connections to other members. */
    PEER_TRANSPORT("peer transport", "peer", "PeerTransports"),
    /** The opening of a store, whatever its engine. */
    STORES("stores", "storage", "Stores", "backend");

    private final String label;
    private final String type;
    private final String ownBundle;

    CoreService(String label, String area, String simpleName) {
        this(label, area, simpleName, area);
    }

    CoreService(String label, String area, String simpleName, String bundle) {
        this.label = label;
        this.type = "dev.quoin.api." + area + "." + simpleName;
        this.ownBundle = "dev.quoin." + bundle;
    }

    /** Returns the service whose interface has this name, if it is a core service. */
    public static Optional<CoreService> ofType(String type) {
        return Stream.of(values()).filter(service -> service.type.equals(type)).findFirst();
    }

    /**
     * Returns whether a bundle may register a core service, as far as its manifest tells. A bundle that declares its
     * services and has no activator is believed; any other is judged by the packages that it imports.
     *
     * @param manifest returns the value of a header, or null
     */
    public static boolean mayBeProvidedBy(Function<String, @Nullable String> manifest) {
        List<String> declared = names(manifest.apply("Provide-Capability"));
        List<String> imported = names(manifest.apply("Import-Package"));
        boolean declares = declared.contains("osgi.service") && manifest.apply("Bundle-Activator") == null;
        return Stream.of(values())
                .anyMatch(service -> declared.contains(service.type)
                        || (!declares && imported.contains(service.type.substring(0, service.type.lastIndexOf('.')))));
    }

    /** Splits a header into whole names, because one package's name can begin with another's, as "authenticator" does with "auth". */
    private static List<String> names(@Nullable String header) {
        return header == null ? List.of() : List.of(header.split("[^\\w.]+", -1));
    }

    /** Returns the service's name for people, such as "WAL". */
    public String label() {
        return label;
    }

    /** Returns the name of the service's interface. */
    public String type() {
        return type;
    }

    /** Returns the symbolic name of Quoin's own provider. */
    public String ownBundle() {
        return ownBundle;
    }
}
