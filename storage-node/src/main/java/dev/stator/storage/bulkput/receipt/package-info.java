/**
 * The partition state that makes a bulk put apply each record once. Start at {@link
 * dev.stator.storage.bulkput.receipt.ReceiptFeature}.
 */
@NullMarked
package dev.stator.storage.bulkput.receipt;

import org.jspecify.annotations.NullMarked;
