package dev.quoin.deploy.rollout;

import java.io.IOException;

/** Keeps the {@link LocalState} across restarts. */
public interface StateStore {
    /** Returns the state that was last saved. Any thread may call it. */
    LocalState get();

    /** Replaces the state atomically and durably. */
    void save(LocalState state) throws IOException;
}
