package com.example.counter;

import dev.quoin.client.Client;
import dev.quoin.client.Ownership;
import io.grpc.StatusRuntimeException;
import java.security.Security;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Hands out consecutive numbers, whichever copy is asked. */
@SpringBootApplication
@RestController
public class CounterApplication {
    private final Client client;

    CounterApplication(Client client) {
        this.client = client;
    }

    public static void main(String[] arguments) {
        // A new pod has a new address. By default, the JVM keeps the old one for 30 s, and a failed lookup for 10 s.
        Security.setProperty("networkaddress.cache.ttl", "1");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
        SpringApplication.run(CounterApplication.class, arguments);
    }

    @GetMapping("/counter")
    long current() {
        return client.get("counter")
                .join()
                .map(entry -> Long.parseLong(entry.getValue().toStringUtf8()))
                .orElse(0L);
    }

    @PostMapping("/counter")
    long next() throws InterruptedException, TimeoutException {
        try (Ownership lock = client.mutex("counter-lock")
                .tryLock(Duration.ofSeconds(20))
                .orElseThrow(() -> new TimeoutException("the lock is not available"))) {
            long next = current() + 1;
            if (!lock.put("counter", Long.toString(next)).join()) {
                throw new TimeoutException("the lock has expired, and nothing was written");
            }
            return next;
        }
    }

    @ExceptionHandler({CompletionException.class, StatusRuntimeException.class, TimeoutException.class})
    @ResponseStatus(HttpStatus.SERVICE_UNAVAILABLE)
    String unavailable(Exception failure) {
        return failure.getMessage();
    }
}
