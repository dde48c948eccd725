package com.example.journal;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendFactory;
import java.nio.file.Path;
import org.osgi.service.component.annotations.Component;

@Component(property = BackendFactory.NAME + "=journal")
public final class JournalFactory implements BackendFactory {

    @Override
    public String name() {
        return "journal";
    }

    @Override
    public boolean durable() {
        return true;
    }

    @Override
    public Backend open(Path directory) throws BackendException {
        return JournalBackend.open(directory.toAbsolutePath());
    }
}
