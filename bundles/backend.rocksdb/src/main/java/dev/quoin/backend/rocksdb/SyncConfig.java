package dev.quoin.backend.rocksdb;

/** The member's setting that concerns this engine, named like etcd's flag. */
@interface SyncConfig {

    String PID = "dev.quoin.member";

    boolean unsafe$_$no$_$fsync() default false;
}
