package com.example.sqlite;

import dev.quoin.api.backend.BackendFactory;
import dev.quoin.backend.contract.BackendContract;

class SqliteTest extends BackendContract {

    @Override
    protected BackendFactory factory() {
        return new SqliteFactory();
    }
}
