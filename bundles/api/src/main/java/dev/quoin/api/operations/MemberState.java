package dev.quoin.api.operations;

import java.util.List;

/**
 * The status of the member that runs in this OSGi framework.
 *
 * @param name its name
 * @param version the etcd version that it announces, empty while there is no member
 * @param dataDirectory the path of its data directory
 * @param ready whether it serves clients
 * @param reason why it does not serve clients; empty if it does
 * @param figures the numbers from its status, which are all zero while it is unavailable
 * @param backend the active storage engine, empty while there is none
 * @param missing bundles that it needs and that do not run, by symbolic name
 */
public record MemberState(
        String name,
        String version,
        String dataDirectory,
        boolean ready,
        String reason,
        Figures figures,
        String backend,
        List<String> missing) {

    /**
     * The numbers that the member reports through the {@code Status} RPC. An ID is 0 if there is no such member.
     *
     * @param sizeOnDisk the total size in bytes, which the quota limits
     * @param sizeInUse the number of bytes that hold data in use
     */
    public record Figures(
            long memberId,
            long leaderId,
            long term,
            long appliedIndex,
            long revision,
            long sizeOnDisk,
            long sizeInUse) {

        /** The figures of a member that is unavailable, which are all zero. */
        public static final Figures NONE = new Figures(0, 0, 0, 0, 0, 0, 0);
    }
}
