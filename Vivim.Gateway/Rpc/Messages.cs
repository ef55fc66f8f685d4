using Google.Protobuf;
using Vivim.Chain.Pool;
using Vivim.Gateway.Errors;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Proofs;
using Vivim.Protocol.Transactions;

namespace Vivim.Gateway.Rpc;

/// <summary>The chain's own types as API messages.</summary>
internal static class Messages
{
    /// <param name="timeMs">Of the receipt's block.</param>
    public static Protocol.V1.TransactionReceipt ToMessage(this Receipt receipt, long timeMs) => new()
    {
        TimeMs = timeMs,
        TransactionId = receipt.TransactionId.ToString(),
        Height = receipt.Height,
        Index = receipt.Index,
        Code = receipt.CodeName,
        EventCount = receipt.EventCount,
    };

    /// <param name="timeMs">Of the event's block, or null for an event that no block has.</param>
    public static Protocol.V1.Event ToMessage(this LedgerEvent e, long? timeMs) => new()
    {
        Cursor = timeMs is null ? "" : e.Cursor.ToString(),
        NextCursor = timeMs is null ? "" : e.Cursor.Next().ToString(),
        TimeMs = timeMs ?? 0,
        Type = e.TypeName,
        Actor = e.Actor.ToString(),
        Subject = e.Subject.ToString(),
        TransactionId = e.TransactionId.ToString(),
        Target = e.Detail?.Target is { IsZero: false } target ? target.ToString() : "",
        Amount = e.Detail?.Amount ?? 0,
        Extra = e.Detail?.Extra ?? 0,
    };

    /// <summary>A block as it is stored: whoever asks decodes it, so that an answer costs the node its stored size.</summary>
    public static Protocol.V1.GetBlockResponse ToMessage(this BlockRecord record, ProofFile? proof = null) => new()
    {
        Height = record.Height,
        TimeMs = BlockHeader.OfBlock(record.Block).TimeMs,
        BlockId = BlockHeader.OfBlock(record.Block).Id.ToString(),
        Block = UnsafeByteOperations.UnsafeWrap(record.Block),
        Certificate = UnsafeByteOperations.UnsafeWrap(record.Certificate),
        Receipts = UnsafeByteOperations.UnsafeWrap(record.Receipts),
        Events = UnsafeByteOperations.UnsafeWrap(record.Events),
        Proof = proof.ToMessage(),
    };

    /// <summary>The proof file's bytes; empty for no proof.</summary>
    public static ByteString ToMessage(this ProofFile? proof) => UnsafeByteOperations.UnsafeWrap(proof?.ToBytes());

    /// <param name="id">Of the refused transaction, or empty if it has none.</param>
    public static Protocol.V1.Refused ToMessage(this CallRefusedException refusal, string id) => new()
    {
        TransactionId = id,
        Code = (int)refusal.Reason.Code,
        Reason = refusal.Reason.Name,
        Message = refusal.Sentence(),
        Metadata = { refusal.Metadata.ToMap() },
        RetryDelayMs = (ulong)(refusal.RetryAfter?.TotalMilliseconds ?? 0),
    };

    public static Protocol.V1.Pending ToMessage(this PendingState pending) => new()
    {
        Reason = pending.ParkedFor is { } reason ? Refusal.CodeOf(reason) : "",
        EarliestHeight = pending.EarliestHeight,
        MissingNonce = pending.MissingNonce,
    };

    public static string DidOf(PublicKey key) => Did.OfKey(key).ToString();
}
