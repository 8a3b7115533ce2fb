/**
 * The values that requests and messages share: what a caller asks for ({@link io.whorl.core.message.value.Mutation}), and how
 * a request ends ({@link io.whorl.core.message.value.Callback}). Imports no message.
 */
package io.whorl.core.message.value;
