package com.example.visits;

import dev.quoin.client.Client;
import dev.quoin.rpc.mvccpb.KeyValue;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Counts visits to pages. It is active while the member in its framework serves. */
@Component(service = Visits.class)
public final class Visits {
    private final Client client;

    @Activate
    public Visits(@Reference Client client) {
        this.client = client;
    }

    public void record(String page) {
        client.put("visits/" + page, "").join();
    }

    /** A key's version is the number of times that it was put. */
    public long count(String page) {
        return client.get("visits/" + page).join().map(KeyValue::getVersion).orElse(0L);
    }
}
