package dev.quoin.limits;

/** Admits so many requests a second, and a second's worth at once. Any thread. */
final class TokenBucket {
    private final long perSecond;
    private double tokens;
    private long filledAt;

    TokenBucket(long perSecond, long nanos) {
        this.perSecond = perSecond;
        this.tokens = (double) perSecond;
        this.filledAt = nanos;
    }

    long perSecond() {
        return perSecond;
    }

    synchronized boolean take(long nanos) {
        if (nanos - filledAt > 0) {
            tokens = Math.min((double) perSecond, tokens + (nanos - filledAt) / 1e9 * perSecond);
            filledAt = nanos;
        }
        if (tokens < 1) {
            return false;
        }
        tokens--;
        return true;
    }
}
