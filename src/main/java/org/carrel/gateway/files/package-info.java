/// The file server for documents and pins (docs/adr/0111). `FileRequest` reads a request, `FileCache` finds the
/// file, and `FileResponse` chooses the status and the headers. `pages.FileExchange` sends the bytes.
package org.carrel.gateway.files;
