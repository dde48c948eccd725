/**
 * JUnit 5 contract tests for providers of the disk, the write-ahead log and snapshot files. They check what the Javadoc
 * of each service promises, and assume no file format. Each suite passes Quoin's own provider as {@code next}, which a
 * wrapper wraps and a replacement ignores:
 *
 * <pre>{@code
 * class MyDiskTest extends DiskCrashContract {
 *     protected Disk disk(Disk next) {
 *         return new MyDisk(next);
 *     }
 * }
 * }</pre>
 */
@NullMarked
package dev.quoin.provider.contract;

import org.jspecify.annotations.NullMarked;
