package com.example.lmdb;

import dev.quoin.api.backend.BackendFactory;
import dev.quoin.backend.contract.BackendContract;

class LmdbTest extends BackendContract {

    @Override
    protected BackendFactory factory() {
        return new LmdbFactory();
    }
}
