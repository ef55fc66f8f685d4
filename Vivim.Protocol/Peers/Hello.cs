using Vivim.Protocol.Encoding;
using Vivim.Protocol.Transactions;

namespace Vivim.Protocol.Peers;

/// <summary>The first message between two operators' nodes. It shows whether they run one chain (docs/spec/transport.md).</summary>
/// <param name="Version">The version of all messages that follow.</param>
/// <param name="Genesis">The hash of the sender's genesis.</param>
public sealed record Hello(uint Version, string ChainId, Hash256 Genesis)
{
    /// <summary>The version that this program speaks.</summary>
    public const uint CurrentVersion = 1;

    /// <summary>The version, the chain id and the hash.</summary>
    public byte[] ToBytes() => new CanonicalWriter().U32(Version).Text(ChainId).Hash(Genesis).ToArray();

    /// <summary>Says why the sender of another hello cannot be this node's peer, or returns null if it can.</summary>
    public string? RefusalOf(ReadOnlySpan<byte> other)
    {
        try
        {
            var reader = new CanonicalReader(other);
            // Another version may go on differently.
            if (reader.U32() is var version && version != Version)
                return $"another version: one node speaks version {Version} and the other {version}; upgrade the older";
            var (chainId, genesis) = (reader.Text(Transaction.MaxChainIdLength), reader.Hash());
            reader.End();
            return chainId != ChainId ? $"another chain: one node runs {ChainId}, and the other {PrintableText.Of(chainId)}"
                : genesis != Genesis ? $"another genesis of {ChainId}: one node has {Genesis}, and the other {genesis}"
                : null;
        }
        catch (MalformedException e)
        {
            return $"the hello is malformed: {e.Message}";
        }
    }
}
