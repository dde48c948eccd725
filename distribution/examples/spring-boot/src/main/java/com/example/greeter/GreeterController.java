package com.example.greeter;

import dev.quoin.client.Client;
import dev.quoin.embedded.EmbeddedMember;
import java.util.concurrent.CompletionException;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

@RestController
@RequestMapping(produces = "text/plain")
class GreeterController {
    private static final String GREETING = "greeter/settings/greeting";

    private final Client client;
    private final Candidate candidate;

    GreeterController(EmbeddedMember member, Candidate candidate) {
        this.client = member.client();
        this.candidate = candidate;
    }

    /** The read is linearizable: it sees every change that any copy has acknowledged. */
    @GetMapping("/greeting")
    String greeting() {
        return client.get(GREETING)
                .join()
                .map(entry -> entry.getValue().toStringUtf8())
                .orElse("Hello");
    }

    @PutMapping(path = "/greeting", consumes = "text/plain")
    void setGreeting(@RequestBody String greeting) {
        client.put(GREETING, greeting).join();
    }

    @GetMapping("/leader")
    ResponseEntity<String> leader() {
        return ResponseEntity.of(client.election(Candidate.ELECTION)
                .leader()
                .join()
                .map(entry -> entry.getValue().toStringUtf8()));
    }

    @GetMapping("/role")
    String role() {
        return candidate.isLeader() ? "leader" : "follower";
    }

    @ExceptionHandler
    @ResponseStatus(HttpStatus.SERVICE_UNAVAILABLE)
    String unavailable(CompletionException failure) {
        return failure.getCause().getMessage();
    }
}
