package dev.quoin.itests.operations.torture;

import static dev.quoin.itests.operations.torture.Waiting.persist;

import dev.quoin.history.Operation;
import dev.quoin.history.Response;
import java.util.List;
import java.util.Random;

/** Writes and reads a few contended keys, each time through a random member. */
final class Writer extends Client {
    private static final long PAUSE_MILLIS = 120;

    private final int number;
    private final List<Store> members;
    private final KeySpace keys;
    private final Random random;
    private int values;

    Writer(int number, List<Store> members, KeySpace keys, long seed) {
        super(members.get(0) + " writer " + number);
        this.number = number;
        this.members = members;
        this.keys = keys;
        this.random = new Random(seed);
    }

    @Override
    void step() throws Retry, InterruptedException {
        String key = keys.nextKey(random);
        String value = number + "." + values++;
        switch (random.nextInt(8)) {
            case 0 -> execute(new Operation.Delete(key));
            case 1, 2 -> execute(new Operation.Get(key));
            case 3, 4 -> {
                Response.Found found = (Response.Found) execute(new Operation.Get(key));
                execute(new Operation.CompareAndSet(key, found.value(), value));
            }
            default -> execute(new Operation.Put(key, value));
        }
        succeeded();
        Thread.sleep(PAUSE_MILLIS);
    }

    private Response execute(Operation operation) throws Retry, InterruptedException {
        return keys.execute(number, members.get(random.nextInt(members.size())), operation);
    }

    /** Reads every key once more, after the client's thread has ended: a lost write shows then. */
    void readAll() {
        for (String key : keys.keys()) {
            persist("a last read of " + key, () -> execute(new Operation.Get(key)));
        }
    }
}
