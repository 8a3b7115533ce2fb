/**
 * The shopping cart of the Dynamo paper (SOSP 2007). The network is partitioned, both sides change the same cart, and
 * no added item is lost.
 *
 * <p>Entry class: {@link io.whorl.examples.cart.ShoppingCart}, which uses {@code io.whorl.testkit} for an in-process
 * cluster whose network can be partitioned. {@link io.whorl.examples.cart.CartService} is the class to copy into an
 * application, and its test shows how to test application code against a whole cluster.
 */
package io.whorl.examples.cart;
