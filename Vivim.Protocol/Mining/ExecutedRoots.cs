using Vivim.Protocol.Blocks;
using Vivim.Protocol.Encoding;

namespace Vivim.Protocol.Mining;

/// <summary>What the execution of one height has left, as a later header carries it.</summary>
/// <param name="RulesVersion">The rules of the height after it.</param>
public sealed record ExecutedRoots(uint RulesVersion, Hash256 StateRoot, Hash256 ReceiptRoot, Hash256 EventRoot)
{
    /// <summary>The roots that a header carries.</summary>
    public static ExecutedRoots Of(BlockHeader header) =>
        new(header.RulesVersion, header.StateRoot, header.ReceiptRoot, header.EventRoot);

    /// <summary>Returns null if a header carries these roots, otherwise a sentence that names the first wrong one.</summary>
    public string? Validate(BlockHeader header)
    {
        var wrong = header.StateRoot != StateRoot ? "state root"
            : header.ReceiptRoot != ReceiptRoot ? "receipt root"
            : header.EventRoot != EventRoot ? "event root"
            : header.RulesVersion != RulesVersion ? "rules-version"
            : null;
        return wrong is null ? null : $"the header of height {header.Height} has a wrong {wrong}";
    }

    internal void Encode(CanonicalWriter writer) =>
        writer.U32(RulesVersion).Hash(StateRoot).Hash(ReceiptRoot).Hash(EventRoot);

    internal static ExecutedRoots Decode(ref CanonicalReader reader) =>
        new(reader.U32(), reader.Hash(), reader.Hash(), reader.Hash());
}
