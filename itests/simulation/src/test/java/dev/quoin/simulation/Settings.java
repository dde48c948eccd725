package dev.quoin.simulation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * What a seed decides about its world before anything happens.
 *
 * @param initialMembers members that bootstrap the cluster
 * @param machines for the initial members, and spares
 * @param troubleMillis how long things go wrong
 * @param tickAdvance whether the first election may come sooner
 * @param strictReconfiguration whether members refuse changes while the cluster is not well, as it seldom is
 * @param levels the compatibility levels that members may have, the lowest first
 * @param messageBytes most entry bytes in a message between members
 */
record Settings(
        int initialMembers,
        int machines,
        int clients,
        int keys,
        long troubleMillis,
        long heartbeatMillis,
        long electionMillis,
        long snapshotCount,
        long catchUpEntries,
        boolean preVote,
        boolean tickAdvance,
        long messageBytes,
        boolean durableStores,
        boolean reconfigures,
        boolean strictReconfiguration,
        List<String> levels,
        long quotaBytes) {

    private static final List<String> LEVELS = List.of("3.4", "3.5", "3.6");
    private static final int TICKS = 10;
    private static final long PLENTY_BYTES = 2L << 30;

    static Settings of(Random random) {
        int initialMembers = random.nextInt(4) == 0 ? 5 : 3;
        long heartbeat = 50 + 50L * random.nextInt(2);
        return new Settings(
                initialMembers,
                initialMembers + 2,
                2 + random.nextInt(4),
                1 + random.nextInt(4),
                8_000 + random.nextInt(12_000),
                heartbeat,
                TICKS * heartbeat,
                15 + random.nextInt(60),
                3L + random.nextInt(15),
                random.nextInt(3) > 0,
                random.nextBoolean(),
                random.nextBoolean() ? 1 << 20 : 1 + random.nextInt(100),
                random.nextInt(5) > 0,
                random.nextBoolean(),
                random.nextInt(4) == 0,
                anyLevels(random),
                random.nextInt(6) == 0 ? 20_000 + random.nextInt(40_000) : PLENTY_BYTES);
    }

    /** A cluster with etcd's default heartbeat and one spare machine, for tests that make their own faults and requests. */
    static Settings plain(int members, long electionMillis, String level) {
        return new Settings(
                members,
                members + 1,
                0,
                1,
                0,
                100,
                electionMillis,
                100_000,
                5_000,
                true,
                true,
                1 << 20,
                true,
                false,
                false,
                List.of(level),
                PLENTY_BYTES);
    }

    /** Returns these settings with one level for all members. */
    Settings at(String level) {
        return with(List.of(level), catchUpEntries);
    }

    /** Returns these settings with another {@code --snapshot-catchup-entries}, which is not set if it is negative. */
    Settings keeping(long entries) {
        return with(levels, entries);
    }

    private Settings with(List<String> levels, long catchUpEntries) {
        return new Settings(
                initialMembers,
                machines,
                clients,
                keys,
                troubleMillis,
                heartbeatMillis,
                electionMillis,
                snapshotCount,
                catchUpEntries,
                preVote,
                tickAdvance,
                messageBytes,
                durableStores,
                reconfigures,
                strictReconfiguration,
                levels,
                quotaBytes);
    }

    /** One, or several that follow each other. */
    private static List<String> anyLevels(Random random) {
        int lowest = random.nextInt(LEVELS.size());
        return LEVELS.subList(lowest, lowest + 1 + random.nextInt(LEVELS.size() - lowest));
    }

    /** Whether all members leave a deletion exactly at the revision of a compaction, as etcd does from 3.5 on. */
    boolean keepsDeletionAtCompaction() {
        return !levels.contains(LEVELS.get(0));
    }

    /** The flags of one member. */
    Map<String, Object> flags(String name, String peerUrl, String initialCluster, String state, String level) {
        Map<String, Object> flags = new HashMap<>();
        flags.put("name", name);
        flags.put("data$_$dir", "/data");
        flags.put("initial$_$cluster", initialCluster);
        flags.put("initial$_$cluster$_$state", state);
        flags.put("initial$_$election$_$tick$_$advance", tickAdvance);
        flags.put("initial$_$advertise$_$peer$_$urls", new String[] {peerUrl});
        flags.put("advertise$_$client$_$urls", new String[] {peerUrl.replace("2380", "2379")});
        flags.put("compatibility$_$level", level);
        flags.put("quota$_$backend$_$bytes", quotaBytes);
        flags.put("heartbeat$_$interval", heartbeatMillis);
        flags.put("election$_$timeout", electionMillis);
        flags.put("snapshot$_$count", snapshotCount);
        flags.put("snapshot$_$catchup$_$entries", catchUpEntries);
        flags.put("strict$_$reconfig$_$check", strictReconfiguration);
        flags.put("pre$_$vote", Boolean.toString(preVote));
        flags.put("experimental$_$enable$_$lease$_$checkpoint", true);
        flags.put("bcrypt$_$cost", 4L);
        flags.put("max$_$snapshots", 2);
        flags.put("max$_$wals", 2);
        flags.put("compaction$_$sleep$_$interval", 0L);
        return flags;
    }
}
