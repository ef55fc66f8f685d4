using Google.Protobuf;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Proofs;
using Vivim.Protocol.Transactions;

namespace Vivim.Gateway.Rpc;

/// <summary>The chain's own types as API messages.</summary>
internal static class Messages
{
    public static Protocol.V1.TransactionReceipt ToMessage(this Receipt receipt) => new()
    {
        TransactionId = receipt.TransactionId.ToString(),
        Height = receipt.Height,
        Index = receipt.Index,
        Code = receipt.CodeName,
        EventCount = receipt.EventCount,
    };

    public static Protocol.V1.Event ToMessage(this LedgerEvent e) => new()
    {
        Cursor = e.Cursor.ToString(),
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
        BlockId = CommitCertificate.FromBytes(record.Certificate).BlockId.ToString(),
        Block = UnsafeByteOperations.UnsafeWrap(record.Block),
        Certificate = UnsafeByteOperations.UnsafeWrap(record.Certificate),
        Receipts = UnsafeByteOperations.UnsafeWrap(record.Receipts),
        Events = UnsafeByteOperations.UnsafeWrap(record.Events),
        Proof = proof.ToMessage(),
    };

    /// <summary>The proof file's bytes; empty for no proof.</summary>
    public static ByteString ToMessage(this ProofFile? proof) => UnsafeByteOperations.UnsafeWrap(proof?.ToBytes());

    public static Protocol.V1.Refused ToMessage(this Refusal refusal, string id) =>
        ErrorReason.All[refusal.Code].ToMessage(id, refusal.Message);

    public static Protocol.V1.Refused ToMessage(this ErrorReason reason, string id, string message) =>
        new() { TransactionId = id, Code = (int)reason.Code, Reason = reason.Name, Message = message };

    public static string DidOf(PublicKey key) => Did.OfKey(key).ToString();
}
