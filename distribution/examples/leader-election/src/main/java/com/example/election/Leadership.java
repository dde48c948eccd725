package com.example.election;

import dev.quoin.client.Ownership;

/** A service that exists only on the elected member. A component that refers to it is active only there. */
public interface Leadership {

    /** The leader's key, with its fence and fencing token. */
    Ownership ownership();
}
