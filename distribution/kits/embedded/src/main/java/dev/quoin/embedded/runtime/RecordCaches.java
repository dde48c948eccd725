package dev.quoin.embedded.runtime;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.runtime.ObjectMethods;
import java.util.List;

/** Java 17 keeps the last record type whose methods it has linked, and so its class loader (JDK-8078641). */
final class RecordCaches {
    private RecordCaches() {}

    /** Links these methods for a type of the JDK, which takes that place. */
    static void clear() {
        MethodHandle getter = MethodHandles.empty(MethodType.methodType(String.class, String.class));
        try {
            for (String method : List.of("equals", "hashCode", "toString")) {
                var unused = ObjectMethods.bootstrap(
                        MethodHandles.lookup(), method, MethodHandle.class, String.class, "value", getter);
            }
        } catch (Throwable e) {
            // The class loader then stays until the next record is linked.
            System.getLogger(RecordCaches.class.getName())
                    .log(System.Logger.Level.DEBUG, "cannot clear the JDK's caches of record types", e);
        }
    }
}
