package dev.quoin.junit;

import dev.quoin.embedded.runtime.OwnThread;
import dev.quoin.embedded.runtime.TemporaryDirectory;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A test cluster whose members run in this JVM, each on its own ports. It is thread-safe.
 *
 * <p>Close a cluster that you have started, to release its threads, files and ports. A cluster from the {@link Quoin}
 * annotation is closed automatically, and any other when the JVM ends.
 */
public final class Cluster implements AutoCloseable {
    /** The maximum number of members, which is the largest cluster size that etcd recommends. */
    public static final int MEMBERS_MAX = 7;

    private static final long LEADER_SECONDS_MAX = 30;
    private static final long POLL_NANOS = 5_000_000;

    private final SharedInstallation shared;
    private final TemporaryDirectory directory;
    private final List<Member> members;
    private volatile boolean closed;

    Cluster(SharedInstallation shared, TemporaryDirectory directory, List<Member> members) {
        this.shared = shared;
        this.directory = directory;
        this.members = List.copyOf(members);
    }

    /**
     * Returns a builder for a cluster with the given number of members.
     *
     * @throws IllegalArgumentException if the number is not between 1 and {@link #MEMBERS_MAX}
     */
    public static ClusterBuilder of(int members) {
        return new ClusterBuilder(members);
    }

    /**
     * Returns the {@linkplain Quoin#shared shared cluster} of a test class, and starts it if necessary. Use it where JUnit
     * passes no parameters, such as in Spring's {@code @DynamicPropertySource} methods. Do not close the cluster.
     *
     * @throws IllegalArgumentException if the class has no {@link Quoin} annotation, or does not share its cluster
     * @throws ClusterException if a member fails to start
     */
    public static Cluster sharedBy(Class<?> testClass) {
        return AnnotatedClusters.share(testClass)
                .orElseThrow(() -> new IllegalArgumentException("add @Quoin(shared = true) to " + testClass.getName()));
    }

    /** Returns the members, running or not, in the order of their names. */
    public List<Member> members() {
        return members;
    }

    /** Returns the member at a zero-based index of {@link #members()}. */
    public Member member(int index) {
        return members.get(index);
    }

    /** Returns the client URLs of all members. */
    public List<URI> endpoints() {
        return members.stream().map(Member::clientUrl).toList();
    }

    /**
     * Returns the leader, blocking until there is exactly one. An isolated member is never returned, unless it is the
     * only member of the cluster.
     *
     * @throws ClusterException if there is no leader within 30 seconds
     */
    public Member leader() {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(LEADER_SECONDS_MAX);
        do {
            List<Member> leaders = members.stream()
                    .filter(member -> (members.size() == 1 || !member.isIsolated()) && member.isLeader())
                    .toList();
            if (leaders.size() == 1) {
                return leaders.get(0);
            }
            LockSupport.parkNanos(POLL_NANOS);
        } while (System.nanoTime() < end);
        throw new ClusterException(
                "there is no leader among " + members + " after " + LEADER_SECONDS_MAX
                        + " s; start or heal a majority of the members",
                new IllegalStateException());
    }

    /** Returns the running members other than the leader. It blocks and fails as {@link #leader} does. */
    public List<Member> followers() {
        Member leader = leader();
        return members.stream()
                .filter(member -> member != leader && member.isRunning())
                .toList();
    }

    /**
     * Starts all stopped members in parallel, and blocks until they serve clients.
     *
     * @throws ClusterException if a member fails to start
     */
    public void startAll() {
        all("start", member -> () -> {
            member.launch();
            return member;
        });
    }

    /**
     * Stops all running members in parallel, and blocks until they have stopped.
     *
     * @throws ClusterException if a member fails to stop
     */
    public void stopAll() {
        all("stop", member -> () -> {
            member.end();
            return member;
        });
    }

    /** Returns when every member enforces it. */
    void enableAuth(String rootPassword) {
        member(0).withAuthCalls(calls -> calls.enable(rootPassword));
        members.forEach(member -> member.withAuthCalls(calls -> calls.authenticate(rootPassword)));
    }

    private interface Work {
        Callable<Member> on(Member member);
    }

    /** Waits for all, and then tells of the first failure. */
    private void all(String what, Work work) {
        List<CompletableFuture<Member>> parts = new ArrayList<>();
        for (Member member : members) {
            parts.add(OwnThread.start(
                    "quoin-" + what + "-" + member.name(), shared.installation().loader(), work.on(member)));
        }
        ClusterException first = null;
        for (CompletableFuture<Member> part : parts) {
            try {
                OwnThread.await(part, ClusterException::of);
            } catch (ClusterException e) {
                if (first == null) {
                    first = e;
                } else {
                    first.addSuppressed(e);
                }
            }
        }
        if (first != null) {
            throw first;
        }
    }

    /** Stops all members and deletes their data and logs, blocking until that is done. Further calls do nothing. */
    @Override
    public void close() {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            try (directory) {
                stopAll();
            } finally {
                shared.closed(this);
                SharedInstallation.release();
            }
        }
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    public String toString() {
        return members.toString();
    }
}
