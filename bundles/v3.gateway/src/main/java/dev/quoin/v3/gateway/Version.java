package dev.quoin.v3.gateway;

import static dev.quoin.gocompat.json.GoJson.quote;

import dev.quoin.v3.gateway.json.Dialect;
import io.grpc.Status;

/** The etcd version whose gateway is imitated: it decides paths, JSON dialect and the form of errors. Ordered. */
enum Version {
    V3_3(Dialect.GOGO),
    V3_4(Dialect.GOGO),
    V3_5(Dialect.JSONPB),
    /** Also later versions. */
    V3_6(Dialect.PROTOJSON);

    private final Dialect dialect;

    Version(Dialect dialect) {
        this.dialect = dialect;
    }

    /** From {@code 3.4} or {@code 3.4.23}; the empty string stands for the default level. */
    static Version of(String version) {
        if (version.startsWith("3.3")) {
            return V3_3;
        }
        if (version.startsWith("3.4")) {
            return V3_4;
        }
        return version.isEmpty() || version.startsWith("3.5") ? V3_5 : V3_6;
    }

    Dialect dialect() {
        return dialect;
    }

    boolean atLeast(Version other) {
        return compareTo(other) >= 0;
    }

    /** The body of a failed request. */
    String error(Status status) {
        String text = quote(text(status), this != V3_6);
        int code = status.getCode().value();
        return switch (this) {
            case V3_3 -> "{\"error\":" + text + ",\"code\":" + code + "}";
            case V3_4 -> "{\"error\":" + text + ",\"message\":" + text + ",\"code\":" + code + "}";
            case V3_5 -> "{\"error\":" + text + ",\"code\":" + code + ",\"message\":" + text + "}";
            case V3_6 -> "{\"code\":" + code + ",\"message\":" + text + "}";
        };
    }

    /** The last line of a failed stream. */
    String streamError(Status status) {
        if (this == V3_6) {
            return "{\"error\":" + error(status) + "}";
        }
        int http = httpStatus(status);
        return "{\"error\":{\"grpc_code\":" + status.getCode().value() + ",\"http_code\":" + http + ",\"message\":"
                + quote(text(status)) + ",\"http_status\":\"" + reason(http) + "\"}}";
    }

    int httpStatus(Status status) {
        return switch (status.getCode()) {
            case OK -> 200;
            case INVALID_ARGUMENT, OUT_OF_RANGE -> 400;
            case FAILED_PRECONDITION -> atLeast(V3_5) ? 400 : 412;
            case UNAUTHENTICATED -> 401;
            case PERMISSION_DENIED -> 403;
            case NOT_FOUND -> 404;
            case CANCELLED -> this == V3_6 ? 499 : 408;
            case ALREADY_EXISTS, ABORTED -> 409;
            case RESOURCE_EXHAUSTED -> 429;
            case UNKNOWN, INTERNAL, DATA_LOSS -> 500;
            case UNIMPLEMENTED -> 501;
            case UNAVAILABLE -> 503;
            case DEADLINE_EXCEEDED -> 504;
        };
    }

    private static String text(Status status) {
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            // grpc-java describes its own timer here.
            return "context deadline exceeded";
        }
        String description = status.getDescription();
        return description == null ? "" : description;
    }

    private static String reason(int httpStatus) {
        return switch (httpStatus) {
            case 400 -> "Bad Request";
            case 401 -> "Unauthorized";
            case 403 -> "Forbidden";
            case 404 -> "Not Found";
            case 408 -> "Request Timeout";
            case 409 -> "Conflict";
            case 412 -> "Precondition Failed";
            case 429 -> "Too Many Requests";
            case 501 -> "Not Implemented";
            case 503 -> "Service Unavailable";
            case 504 -> "Gateway Timeout";
            default -> "Internal Server Error";
        };
    }
}
