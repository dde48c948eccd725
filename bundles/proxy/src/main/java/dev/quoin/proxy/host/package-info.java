/** What the three proxies share: starting and stopping, optional services, and finding endpoints. */
@NullMarked
package dev.quoin.proxy.host;

import org.jspecify.annotations.NullMarked;
