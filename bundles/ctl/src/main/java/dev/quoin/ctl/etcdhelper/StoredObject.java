package dev.quoin.ctl.etcdhelper;

import com.google.gson.JsonObject;

/** A Kubernetes object, decoded. */
record StoredObject(String apiVersion, String kind, JsonObject json) {
    String group() {
        return apiVersion.substring(0, Math.max(0, apiVersion.indexOf('/')));
    }

    String version() {
        return apiVersion.substring(apiVersion.indexOf('/') + 1);
    }
}
