/// Reads, copies, measures and deletes the files of users. Start with `LocalUserFiles` and `RsyncReplicas`.
package org.carrel.launch.root.files;
