using Google.Protobuf;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Protocol.Chats;

/// <summary>One tool call of an assistant.</summary>
/// <param name="Message">The number of its message.</param>
/// <param name="Index">Its position in that message, from 0.</param>
public sealed record ToolCallAddress(string Thread, ulong Message, uint Index, string Tool);

/// <summary>Signs and verifies approvals, each of which holds for one call and its exact arguments.</summary>
public static class ToolApprovals
{
    /// <summary>Approves a call with these arguments.</summary>
    public static ChatApproval Sign(ToolCallAddress call, string arguments, SigningKey key, string chainId) => new()
    {
        Arguments = arguments,
        Key = Did.OfKey(key.PublicKey).ToString(),
        Signature = ByteString.CopyFrom(key.Sign(Frame(call, arguments, chainId)).Bytes),
    };

    /// <summary>Whether the approval's key has signed it for this call. Whose key that is, the chain says.</summary>
    public static bool Verify(ToolCallAddress call, ChatApproval approval, string chainId) =>
        Did.TryParseKey(approval.Key, out var key)
        && approval.Signature.Length == Signature.Size
        && key.Verifies(Frame(call, approval.Arguments, chainId), new Signature(approval.Signature.Span));

    private static byte[] Frame(ToolCallAddress call, string arguments, string chainId)
    {
        var body = new CanonicalWriter().Text(call.Thread).U64(call.Message).U32(call.Index).Text(call.Tool)
            .Bytes(System.Text.Encoding.UTF8.GetBytes(arguments));
        return SigningDomain.ToolApproval.Frame(chainId, body.Written);
    }
}
