package com.example.sqlite;

import dev.quoin.api.backend.BackendFactory;
import dev.quoin.backend.contract.CrashContract;

class SqliteCrashTest extends CrashContract {

    @Override
    protected BackendFactory factory() {
        return new SqliteFactory();
    }
}
