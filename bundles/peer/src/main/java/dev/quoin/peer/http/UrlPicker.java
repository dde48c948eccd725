package dev.quoin.peer.http;

import dev.quoin.api.endpoint.MemberUrl;
import java.util.List;

/** Chooses among a member's URLs, and keeps to one for as long as it works. Thread-safe. */
public final class UrlPicker {
    private List<MemberUrl> urls;
    private int picked;

    public UrlPicker(List<MemberUrl> urls) {
        this.urls = List.copyOf(urls);
    }

    public synchronized void update(List<MemberUrl> next) {
        urls = List.copyOf(next);
        picked = 0;
    }

    public synchronized MemberUrl pick() {
        return urls.get(picked);
    }

    public synchronized boolean allSecure() {
        return urls.stream().allMatch(MemberUrl::secure);
    }

    public synchronized int size() {
        return urls.size();
    }

    /** Moves to the next URL, unless another caller has already moved on from this one. */
    public synchronized void unreachable(MemberUrl url) {
        if (urls.get(picked).equals(url)) {
            picked = (picked + 1) % urls.size();
        }
    }
}
