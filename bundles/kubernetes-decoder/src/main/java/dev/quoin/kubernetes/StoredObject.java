package dev.quoin.kubernetes;

import com.google.gson.JsonObject;

/** A Kubernetes object, decoded. */
public record StoredObject(String apiVersion, String kind, JsonObject json) {
    public String group() {
        return apiVersion.substring(0, Math.max(0, apiVersion.indexOf('/')));
    }

    public String version() {
        return apiVersion.substring(apiVersion.indexOf('/') + 1);
    }
}
