using Vivim.Protocol.Encoding;

namespace Vivim.Protocol.Mining;

/// <summary>
/// What a node stores with a final mined block, in the place of a certificate. It proves nothing: anybody who executes
/// the chain computes the same bytes. It spares a node that starts the walk from the genesis.
/// </summary>
/// <param name="Checkpoint">The block's own.</param>
/// <param name="ParentRoots">The roots after the block's parent.</param>
public sealed record WorkSeal(Checkpoint Checkpoint, ExecutedRoots ParentRoots)
{
    /// <summary>The canonical encoding.</summary>
    public byte[] ToBytes()
    {
        var writer = new CanonicalWriter();
        Checkpoint.Encode(writer);
        ParentRoots.Encode(writer);
        return writer.ToArray();
    }

    /// <summary>Decodes a seal.</summary>
    /// <exception cref="MalformedException">The input is not a seal, or has bytes left over.</exception>
    public static WorkSeal FromBytes(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var seal = new WorkSeal(Checkpoint.Decode(ref reader), ExecutedRoots.Decode(ref reader));
        reader.End();
        return seal;
    }
}
