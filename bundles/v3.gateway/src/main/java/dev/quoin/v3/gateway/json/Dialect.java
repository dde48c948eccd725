package dev.quoin.v3.gateway.json;

/** The JSON libraries behind etcd's gateway. They accept slightly different input and word their errors differently. */
public enum Dialect {
    /** gogo's {@code jsonpb}, up to etcd 3.4. */
    GOGO,
    /** {@code golang/protobuf/jsonpb}, in etcd 3.5. */
    JSONPB,
    /** {@code protojson}, from etcd 3.6. */
    PROTOJSON
}
