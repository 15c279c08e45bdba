/**
 * Example services that show how to write a deterministic, replicated service.
 *
 * <p>Start with {@link Inventory}, which manages stock and expiring reservations. Run it by passing {@code --service
 * org.kingcobra.shop.Inventory} to the launcher. {@link PaidInventory} adds payments through the ledger, and
 * {@link Restocking} is a sample operation for load tests. {@link TamperedInventory} answers wrongly on purpose, to
 * demonstrate how a group convicts a faulty replica.
 */
@NullMarked
package org.kingcobra.shop;

import org.jspecify.annotations.NullMarked;
