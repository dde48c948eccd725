/** {@code bin/etcdhelper}: reads what Kubernetes has stored, and decodes it to the API server's JSON. */
@NullMarked
package dev.quoin.ctl.etcdhelper;

import org.jspecify.annotations.NullMarked;
