package org.kingcobra.bft.internal.storage.transfer;

/**
 * How much of a snapshot has arrived. Pages that the replica already had do not count.
 *
 * @param sequence the snapshot's checkpoint
 * @param totalBytes an estimate, because a manifest has no sizes. It is 0 until the first page has arrived
 */
public record DownloadProgress(long sequence, long fetchedBytes, long totalBytes) {}
