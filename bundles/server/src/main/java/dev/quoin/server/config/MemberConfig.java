package dev.quoin.server.config;

/** etcd's flags for a member, by their names; durations are milliseconds, sizes bytes. */
public @interface MemberConfig {

    String PID = "dev.quoin.member";

    String name() default "default";

    String data$_$dir() default "";

    String wal$_$dir() default "";

    String compatibility$_$level() default "";

    long snapshot$_$count() default 0;

    /** Negative if it is not set. */
    long snapshot$_$catchup$_$entries() default -1;

    long heartbeat$_$interval() default 100;

    long election$_$timeout() default 1000;

    boolean initial$_$election$_$tick$_$advance() default true;

    String pre$_$vote() default "";

    String[] advertise$_$client$_$urls() default {"http://localhost:2379"};

    String[] initial$_$advertise$_$peer$_$urls() default {"http://localhost:2380"};

    String[] members() default {};

    String initial$_$cluster() default "";

    String initial$_$cluster$_$state() default "new";

    String initial$_$cluster$_$token() default "etcd-cluster";

    String v2$_$deprecation() default "";

    int max$_$snapshots() default 5;

    int max$_$wals() default 5;

    long quota$_$backend$_$bytes() default 0;

    int max$_$request$_$bytes() default 1572864;

    long warning$_$apply$_$duration() default 100;

    long warning$_$unary$_$request$_$duration() default 300;

    String auth$_$token() default "simple";

    long auth$_$token$_$ttl() default 300;

    long bcrypt$_$cost() default 10;

    boolean client$_$cert$_$auth() default false;

    String auth$_$audit$_$log() default "";

    boolean authenticator$_$allow$_$root() default false;

    String auto$_$compaction$_$mode() default "periodic";

    /** Empty for the default that the store has recorded. */
    String auto$_$compaction$_$retention() default "";

    /** This is no flag. The launcher sets it, unless an application embeds the member. */
    boolean standalone() default false;

    int compaction$_$batch$_$limit() default 1000;

    long compaction$_$sleep$_$interval() default 10;

    boolean strict$_$reconfig$_$check() default true;

    int max$_$learners() default 1;

    long downgrade$_$check$_$time() default 5_000;

    boolean experimental$_$enable$_$lease$_$checkpoint() default false;

    boolean experimental$_$enable$_$lease$_$checkpoint$_$persist() default false;

    boolean experimental$_$compact$_$hash$_$check$_$enabled() default false;

    long compact$_$hash$_$check$_$time() default 60_000;

    String feature$_$gates() default "";

    long scrub$_$rate() default 1_048_576;

    long scrub$_$interval() default 86_400_000;

    boolean disk$_$space$_$alarm() default true;

    boolean slow$_$disk$_$transfer() default true;

    boolean early$_$election() default true;

    boolean fence$_$corrupt$_$member() default true;

    String[] required$_$filters() default {};

    String[] deploy$_$public$_$keys() default {};

    boolean deploy$_$optional() default false;

    long raft$_$read$_$timeout() default 5_000;

    long raft$_$write$_$timeout() default 5_000;

    boolean experimental$_$initial$_$corrupt$_$check() default false;

    boolean force$_$new$_$cluster() default false;

    long corrupt$_$check$_$time() default 0;
}
