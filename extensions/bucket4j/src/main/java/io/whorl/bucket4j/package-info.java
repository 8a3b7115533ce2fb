/** Keeps the token buckets of Bucket4j in a bucket of Whorl. Entry class: {@link io.whorl.bucket4j.WhorlProxyManager}. */
package io.whorl.bucket4j;
