using System.Buffers.Binary;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Encoding;

namespace Vivim.Protocol.Mining;

/// <summary>Tries a header's nonces in order, from its own on. One thread uses it.</summary>
public sealed class NonceSearch
{
    private readonly BlockHeader header;
    private readonly byte[] encoded;
    private ulong nonce;

    /// <summary>Prepares the search for a mined header.</summary>
    public NonceSearch(BlockHeader header)
    {
        var writer = new CanonicalWriter(512);
        header.Encode(writer);
        this.header = header;
        encoded = writer.ToArray();
        nonce = header.Nonce;
    }

    /// <summary>The number of nonces tried so far.</summary>
    public long Hashes { get; private set; }

    /// <summary>Tries up to this many further nonces.</summary>
    /// <returns>The header with a nonce that meets its target, or null.</returns>
    public BlockHeader? Try(int count)
    {
        var target = header.Target;
        var slot = encoded.AsSpan(^sizeof(ulong));
        for (var i = 0; i < count; i++)
        {
            var tried = nonce;
            nonce = unchecked(nonce + 1);
            Hashes++;
            BinaryPrimitives.WriteUInt64BigEndian(slot, tried);
            if (Hash256.Of(encoded) <= target) return header with { Nonce = tried };
        }

        return null;
    }
}
