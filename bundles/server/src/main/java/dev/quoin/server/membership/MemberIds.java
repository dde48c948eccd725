package dev.quoin.server.membership;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;
import java.util.List;
import java.util.random.RandomGenerator;

/** etcd's rules for ids: the first eight bytes, big-endian, of a SHA-1. */
public final class MemberIds {

    private static final long RANDOM_BITS = (1L << 40) - 1;

    private MemberIds() {}

    /** Id of an initial member: its sorted peer URLs and the cluster's token. */
    public static long initial(Collection<String> peerUrls, String clusterToken) {
        String text = String.join("", peerUrls.stream().sorted().toList()) + clusterToken;
        return firstEightBytes(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Id of a member added at run time: its sorted peer URLs and the time. */
    public static long added(Collection<String> peerUrls, long unixSeconds) {
        return initial(peerUrls, Long.toString(unixSeconds));
    }

    /** Returns a new ID for a member of {@code --members}: 40 random bits, below 24 bits of their hash. */
    public static long draw(RandomGenerator random) {
        return withChecksum(random.nextLong());
    }

    /** Returns whether an ID is from {@link #draw}, and so not of a member that an operator has added. */
    public static boolean isDrawn(long id) {
        return id == withChecksum(id);
    }

    private static long withChecksum(long id) {
        long bits = id & RANDOM_BITS;
        return (cluster(List.of(bits)) & ~RANDOM_BITS) | bits;
    }

    /** Returns the ID of a cluster of {@code --members}. It covers all that the first entries of the log hold. */
    public static long listedCluster(List<ClusterMember> founders) {
        return firstEightBytes(MembershipJson.members(founders).getBytes(StandardCharsets.UTF_8));
    }

    /** Id of a cluster: its initial members' ids in ascending order. */
    public static long cluster(Collection<Long> memberIds) {
        List<Long> sorted = memberIds.stream().sorted(Long::compareUnsigned).toList();
        ByteBuffer bytes = ByteBuffer.allocate(8 * sorted.size());
        sorted.forEach(bytes::putLong);
        return firstEightBytes(bytes.array());
    }

    /** An id as etcd prints it: lower-case hex without padding. */
    public static String hex(long id) {
        return Long.toHexString(id);
    }

    private static long firstEightBytes(byte[] input) {
        try {
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-1").digest(input))
                    .getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-1", e);
        }
    }
}
