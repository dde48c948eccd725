module shop {
    requires dev.quoin.embedded;
}
