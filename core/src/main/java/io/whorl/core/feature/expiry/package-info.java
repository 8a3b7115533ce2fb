/**
 * Expiring values. {@link io.whorl.core.feature.expiry.TouchPut} changes the expiry of a value.
 */
package io.whorl.core.feature.expiry;
