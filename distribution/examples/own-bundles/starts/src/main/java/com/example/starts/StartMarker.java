package com.example.starts;

import dev.quoin.client.Client;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

@Component
public final class StartMarker {

    @Activate
    public StartMarker(@Reference Client client) {
        client.put("started", "yes").exceptionally(failure -> {
            System.err.println("cannot write the marker: " + failure);
            return null;
        });
    }
}
