/** Tests of clusters whose real disks fill up or damage files. */
package io.whorl.disks;
