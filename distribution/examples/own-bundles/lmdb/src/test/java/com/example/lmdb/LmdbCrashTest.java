package com.example.lmdb;

import dev.quoin.api.backend.BackendFactory;
import dev.quoin.backend.contract.CrashContract;

class LmdbCrashTest extends CrashContract {

    @Override
    protected BackendFactory factory() {
        return new LmdbFactory();
    }
}
