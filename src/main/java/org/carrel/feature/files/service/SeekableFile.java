package org.carrel.feature.files.service;

import java.io.EOFException;
import java.io.IOException;
import org.carrel.base.BulkInputStream;
import org.carrel.feature.files.api.HomePath;

/// A file that a worker keeps open, and reads at any offset.
record SeekableFile(WorkerConnection worker, long size) {
    static SeekableFile open(WorkerConnection worker, HomePath path) throws IOException {
        worker.startInteractive("chunks", path);
        return new SeekableFile(worker, worker.receive().expect(Frame.RESULT).count(0));
    }

    Cursor cursor() {
        return new Cursor();
    }

    /// Reads one range after another. It keeps the last chunk, so nearby ranges need no further request.
    final class Cursor extends BulkInputStream {
        private byte[] chunk = {};
        private long chunkStart;
        private long position;
        private long end;

        Cursor range(long start, long length) throws EOFException {
            if (start < 0 || length < 0 || length > size - start) throw new EOFException();
            position = start;
            end = start + length;
            return this;
        }

        boolean hasRemaining() {
            return position < end;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            if (length == 0) return 0;
            if (!hasRemaining()) return -1;
            if (position < chunkStart || position >= chunkStart + chunk.length) {
                chunk = worker.request(position).expect(Frame.DATA).payload();
                chunkStart = position;
                if (chunk.length == 0) throw new EOFException();
            }
            int count = (int) Math.min(length, Math.min(end, chunkStart + chunk.length) - position);
            System.arraycopy(chunk, (int) (position - chunkStart), into, offset, count);
            position += count;
            return count;
        }
    }
}
