package com.example.journal;

import dev.quoin.api.backend.BackendFactory;
import dev.quoin.backend.contract.CrashContract;

class JournalCrashTest extends CrashContract {

    @Override
    protected BackendFactory factory() {
        return new JournalFactory();
    }
}
