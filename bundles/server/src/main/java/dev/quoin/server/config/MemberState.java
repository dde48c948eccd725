package dev.quoin.server.config;

import dev.quoin.api.raft.LogPosition;

/**
 * What a member must remember beside its log and its backend, because it outlasts the loss of either. {@link StateFile} keeps it.
 *
 * @param earlierReleaseUntil the last entry that needs {@code Migrations}, which alone uses it; 0 for none, {@link Long#MAX_VALUE} until
 *     the log has been read
 * @param rebuiltTo the index of the last database fetched from another member; up to there the log may differ from what was
 *     applied. {@link Long#MAX_VALUE} if unknown
 * @param lostEntries the last entry that was acknowledged and then lost with a damaged log; {@link LogPosition#START} for none
 * @param fence why the member's data is wrong; empty if it is not fenced
 * @param spaceAlarm whether the member has raised NOSPACE for its disk or heap, and so disarms it by itself
 */
public record MemberState(
        long earlierReleaseUntil, long rebuiltTo, LogPosition lostEntries, String fence, boolean spaceAlarm) {

    private static final int FENCE_CHARS_MAX = 1_000;

    /** Makes the fence's reason one short line. */
    public MemberState {
        fence = fence.substring(0, Math.min(fence.length(), FENCE_CHARS_MAX))
                .replaceAll("[\\p{Cntrl}\\p{Cs}]", " ")
                .strip();
    }

    /** Lowers {@link #earlierReleaseUntil} to an index. */
    public MemberState withEarlierReleaseUpTo(long index) {
        return new MemberState(Math.min(earlierReleaseUntil, index), rebuiltTo, lostEntries, fence, spaceAlarm);
    }

    public MemberState withRebuiltTo(long index) {
        return new MemberState(earlierReleaseUntil, index, lostEntries, fence, spaceAlarm);
    }

    /** Raises {@link #lostEntries} to a position. */
    public MemberState withLostEntries(LogPosition end) {
        return lostEntries.isAtLeast(end)
                ? this
                : new MemberState(earlierReleaseUntil, rebuiltTo, end, fence, spaceAlarm);
    }

    public MemberState withoutLostEntries() {
        return new MemberState(earlierReleaseUntil, rebuiltTo, LogPosition.START, fence, spaceAlarm);
    }

    public MemberState withFence(String reason) {
        return new MemberState(earlierReleaseUntil, rebuiltTo, lostEntries, reason, spaceAlarm);
    }

    public MemberState withSpaceAlarm(boolean raised) {
        return new MemberState(earlierReleaseUntil, rebuiltTo, lostEntries, fence, raised);
    }
}
