using Vivim.Gateway.Rpc;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;

namespace Vivim.Gateway.Chain;

/// <summary>Clients of the release 9fd30ea read a block's receipts as messages, and cannot ask for them.</summary>
internal static class LegacyReceipts
{
    /// <summary>A receipt's message occupies up to twice as much memory as a small stored transaction.</summary>
    private const int SizeFactor = 3;

    /// <summary>Estimates what the answer for a stored block occupies.</summary>
    public static long EstimateBytes(long storedBytes, bool areOmitted) => areOmitted ? storedBytes : SizeFactor * storedBytes;

    public static void AddTo(GetBlockResponse block) => block.LegacyReceipts.AddRange(
        StoredReceipts.Decode(block.Receipts.Span).Select(receipt => receipt.ToMessage(block.TimeMs)));
}
