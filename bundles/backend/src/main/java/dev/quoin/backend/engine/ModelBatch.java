package dev.quoin.backend.engine;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.WriteBatch;
import java.util.ArrayList;
import java.util.List;

/** Collects a batch for an engine, and makes the same changes to a model. The engine gets copies of the model's arrays. */
final class ModelBatch implements WriteBatch {

    private interface Write {
        void replay(Visitor visitor) throws BackendException;
    }

    private final ModelStore model;
    private final List<Write> operations = new ArrayList<>();

    ModelBatch(ModelStore model) {
        this.model = model;
    }

    void put(Bucket bucket, byte[] key, byte[] value) {
        model.records(bucket).put(key, value);
        operations.add(visitor -> visitor.put(bucket, key.clone(), value.clone()));
    }

    void append(Bucket bucket, byte[] key, byte[] value) {
        model.records(bucket).put(key, value);
        operations.add(visitor -> visitor.append(bucket, key.clone(), value.clone()));
    }

    void delete(Bucket bucket, byte[] key) {
        model.delete(bucket, key);
        operations.add(visitor -> visitor.delete(bucket, key.clone()));
    }

    @Override
    public int size() {
        return operations.size();
    }

    @Override
    public void replay(Visitor visitor) throws BackendException {
        for (Write operation : operations) {
            operation.replay(visitor);
        }
    }
}
