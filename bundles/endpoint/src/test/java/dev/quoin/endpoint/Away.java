package dev.quoin.endpoint;

import dev.quoin.api.operations.Absence;
import java.util.List;

/** What is missing, as a test tells it. */
record Away(List<String> missing, String reason, boolean replacing) implements Absence {
    static final Away REPLACING = new Away(List.of(), "a bundle is being replaced, try again", true);

    static Away stopped(String bundle) {
        return new Away(List.of(bundle), bundle + " is not running", false);
    }

    @Override
    public List<String> failedComponents() {
        return List.of();
    }

    @Override
    public List<String> stopped() {
        return List.of();
    }
}
