package dev.quoin.archiver.follow;

import dev.quoin.client.Client;
import dev.quoin.rpc.archive.LogEntry;
import dev.quoin.rpc.archive.ReadLogResponse;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds the entries of one timeline whose times may be too late. One thread.
 *
 * <p>An entry has the time at which its member applied it, which is long after the commit if that member was down or cut off. This
 * cannot be so for an entry that the archiver reads soon after it last had all entries, or reads from the leader that committed it.
 */
final class LateEntries {

    private static final int CALL_SECONDS_MAX = 2;

    private final LogSource source;
    private final Clocks clocks;
    private final long storedTerm;

    private @Nullable MemberTerm leader;

    /** The member after whose response the leader was last looked for. */
    private @Nullable MemberTerm searchedFor;

    /** @param storedTerm that of an entry which is in the archive, or 0 */
    LateEntries(LogSource source, Clocks clocks, long storedTerm) {
        this.source = source;
        this.clocks = clocks;
        this.storedTerm = storedTerm;
    }

    /**
     * Records the period in which the entries of a response may have been committed, if their times are in doubt.
     *
     * @param term that of the entry before them, or 0
     * @param completeUntil none of them was committed before this time; 0 if there is no such time
     * @return false if the source has changed to the leader instead, from which the entries are to be read again
     */
    boolean accept(ReadLogResponse response, long term, long completeUntil) {
        long latest = response.getBatch().getEntriesList().stream()
                .filter(entry -> !entry.getData().isEmpty())
                .mapToLong(LogEntry::getTime)
                .max()
                .orElse(0);
        if (completeUntil == 0 || latest - completeUntil <= Clocks.TOLERANCE_MILLIS) {
            return true;
        }
        MemberTerm member = MemberTerm.of(response);
        boolean oneTerm = Math.max(term, storedTerm) == member.term();
        if (oneTerm && !member.equals(leader) && !member.equals(searchedFor)) {
            searchedFor = member;
            if (source.changeTo(client -> leads(client, response)) && !member.equals(leader)) {
                return false;
            }
        }
        if (!oneTerm || !member.equals(leader)) {
            clocks.appliedLate(completeUntil + 1, latest);
        }
        return true;
    }

    private boolean leads(Client member, ReadLogResponse response) {
        StatusResponse status = MaintenanceGrpc.newBlockingStub(member.channel())
                .withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS)
                .status(StatusRequest.getDefaultInstance());
        boolean leads = status.getLeader() == status.getHeader().getMemberId()
                && status.getRaftTerm() == response.getHeader().getRaftTerm()
                && status.getHeader().getClusterId() == response.getHeader().getClusterId();
        if (leads) {
            leader = new MemberTerm(status.getLeader(), status.getRaftTerm());
        }
        return leads;
    }
}
