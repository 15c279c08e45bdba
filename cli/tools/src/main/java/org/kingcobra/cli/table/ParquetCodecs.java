package org.kingcobra.cli.table;

import io.airlift.compress.Decompressor;
import io.airlift.compress.lz4.Lz4Decompressor;
import io.airlift.compress.snappy.SnappyDecompressor;
import io.airlift.compress.zstd.ZstdInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;
import org.apache.parquet.bytes.BytesInput;
import org.apache.parquet.compression.CompressionCodecFactory;
import org.apache.parquet.hadoop.metadata.CompressionCodecName;

/** Decompresses Parquet pages in pure Java. Parquet's own factory needs Hadoop for gzip, and native code for zstd. */
final class ParquetCodecs implements CompressionCodecFactory {
    @Override
    public BytesInputDecompressor getDecompressor(CompressionCodecName codec) {
        return new BytesInputDecompressor() {
            @Override
            public BytesInput decompress(BytesInput packed, int size) throws IOException {
                return BytesInput.from(unpack(codec, packed.toInputStream(), size));
            }

            @Override
            public void decompress(ByteBuffer packed, int packedSize, ByteBuffer plain, int size) {
                throw new UnsupportedOperationException("pages are read on the heap");
            }

            @Override
            public void release() {}
        };
    }

    private static byte[] unpack(CompressionCodecName codec, InputStream packed, int size) throws IOException {
        byte[] plain = switch (codec) {
            case UNCOMPRESSED -> packed.readAllBytes();
            case SNAPPY -> block(new SnappyDecompressor(), packed.readAllBytes(), size);
            case LZ4_RAW -> block(new Lz4Decompressor(), packed.readAllBytes(), size);
            case GZIP -> stream(new GZIPInputStream(packed), size);
            case ZSTD -> stream(new ZstdInputStream(packed), size);
            default ->
                throw new IOException(
                        "it is compressed with " + codec + "; write it with Snappy, zstd, gzip or LZ4_RAW");
        };
        if (plain.length != size) {
            throw new IOException("a page has " + plain.length + " bytes instead of " + size);
        }
        return plain;
    }

    private static byte[] stream(InputStream unpacking, int size) throws IOException {
        try (unpacking) {
            // one more byte lets the stream reach its checksum
            return unpacking.readNBytes(size + 1);
        }
    }

    private static byte[] block(Decompressor decompressor, byte[] packed, int size) {
        byte[] plain = new byte[size];
        int length = size == 0 ? 0 : decompressor.decompress(packed, 0, packed.length, plain, 0, size);
        return length == size ? plain : Arrays.copyOf(plain, length);
    }

    @Override
    public BytesInputCompressor getCompressor(CompressionCodecName codec) {
        throw new UnsupportedOperationException("this factory only reads");
    }

    @Override
    public void release() {}
}
