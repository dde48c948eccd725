/** Where backups are kept (S3, Azure Blob Storage, Google Cloud Storage, a volume), and how snapshots are verified. */
@NullMarked
package dev.quoin.operator.storage;

import org.jspecify.annotations.NullMarked;
