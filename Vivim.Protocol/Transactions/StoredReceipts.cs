using Vivim.Protocol.Encoding;

namespace Vivim.Protocol.Transactions;

/// <summary>A block's receipts as a node keeps and sends them: encodings of equal size, one after another.</summary>
public static class StoredReceipts
{
    /// <summary>As they are kept.</summary>
    public static byte[] Encode(IReadOnlyList<Receipt> receipts)
    {
        var writer = new CanonicalWriter(receipts.Count * Receipt.Size);
        foreach (var receipt in receipts) receipt.Encode(writer);
        return writer.ToArray();
    }

    /// <summary>Decodes all stored receipts of a block.</summary>
    /// <exception cref="MalformedException">The stored bytes are damaged.</exception>
    public static IReadOnlyList<Receipt> Decode(ReadOnlySpan<byte> stored)
    {
        var reader = new CanonicalReader(stored);
        var receipts = new Receipt[stored.Length / Receipt.Size];
        for (var i = 0; i < receipts.Length; i++) receipts[i] = Receipt.Decode(ref reader);
        reader.End();
        return receipts;
    }

    /// <summary>The one at an index.</summary>
    public static Receipt At(ReadOnlySpan<byte> stored, uint index)
    {
        var reader = new CanonicalReader(stored.Slice(checked((int)index * Receipt.Size), Receipt.Size));
        return Receipt.Decode(ref reader);
    }
}
