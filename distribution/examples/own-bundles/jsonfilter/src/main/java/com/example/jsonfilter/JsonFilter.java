package com.example.jsonfilter;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.Strictness;
import dev.quoin.api.filter.FilteredRequest;
import dev.quoin.api.filter.RequestFilter;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import org.osgi.service.component.annotations.Component;

@Component(property = {RequestFilter.METHODS + "=Put", RequestFilter.METHODS + "=Txn"})
public final class JsonFilter implements RequestFilter {
    private final Gson gson = new GsonBuilder().setStrictness(Strictness.STRICT).create();

    @Override
    public void check(FilteredRequest request) throws MemberException {
        for (PutRequest put : request.puts()) {
            boolean checked = put.getKey().toStringUtf8().startsWith("/config/") && !put.getIgnoreValue();
            if (checked && !isJson(put.getValue().toStringUtf8())) {
                throw new MemberException(EtcdError.Code.INVALID_ARGUMENT, "values under /config/ must be JSON");
            }
        }
    }

    private boolean isJson(String value) {
        try {
            // Gson returns null for an empty document.
            return gson.fromJson(value, JsonElement.class) != null;
        } catch (JsonParseException e) {
            return false;
        }
    }
}
