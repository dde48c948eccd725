package com.example.journal;

import dev.quoin.api.backend.BackendFactory;
import dev.quoin.backend.contract.BackendContract;

class JournalTest extends BackendContract {

    @Override
    protected BackendFactory factory() {
        return new JournalFactory();
    }
}
