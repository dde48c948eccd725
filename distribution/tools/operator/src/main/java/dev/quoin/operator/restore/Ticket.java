package dev.quoin.operator.restore;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;

/**
 * What a restoring pod needs to download its backup. It is one key of a Secret, so that it changes as a whole.
 *
 * @param certificate the only one to trust: Base64 of its DER form
 */
record Ticket(String url, String token, String certificate) {
    static final String FILE = "ticket.json";

    private static final ObjectMapper JSON = new ObjectMapper();

    static Ticket parse(byte[] json) throws IOException {
        try {
            return JSON.readValue(json, Ticket.class);
        } catch (JsonProcessingException e) {
            // The parser's message quotes its input.
            throw new IOException(FILE + " is not valid");
        }
    }

    byte[] json() throws IOException {
        return JSON.writeValueAsBytes(this);
    }

    @Override
    public String toString() {
        return url;
    }
}
