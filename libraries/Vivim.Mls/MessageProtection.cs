namespace Vivim.Mls;

/// <summary>Signs, protects and authenticates the messages of an epoch (RFC 9420 §6).</summary>
internal static class MessageProtection
{
    public static AuthenticatedContent Sign(GroupState state, WireFormat format, MessageBody body, Signer signer)
    {
        var content = new FramedContent(
            state.Context.GroupId, state.Context.Epoch, state.Own.Index, AuthenticatedData: [], body);
        return AuthenticatedContent.Sign(format, content, state.Context, signer);
    }

    public static byte[] ProtectPublic(GroupState state, AuthenticatedContent signed) =>
        PublicMessage.Protect(signed, state.Context, state.Secrets.MembershipKey).Encode();

    /// <summary>Encrypts a message, and returns it with the state in which its key is used up.</summary>
    public static (byte[] Message, GroupState State) ProtectPrivate(GroupState state, AuthenticatedContent signed)
    {
        var key = state.SecretTree.TakeKey(state.Own.Index, signed.Content.Body.ContentType);
        var message = PrivateMessage.Protect(signed, key, state.Secrets.SenderDataSecret);
        return (message.Encode(), state with { SecretTree = key.Remainder });
    }

    /// <summary>
    /// Authenticates another member's PublicMessage or PrivateMessage, and returns its content with the state in which
    /// its key, if it has one, is used up.
    /// </summary>
    public static (AuthenticatedContent Signed, GroupState State) Unprotect(
        GroupState state, ReadOnlySpan<byte> message, ContentType expected)
    {
        var (signed, after) = MlsMessage.PeekWireFormat(message) switch
        {
            WireFormat.PublicMessage =>
                (PublicMessage.Decode(message).Unprotect(state.Context, state.Secrets.MembershipKey), state),
            WireFormat.PrivateMessage => Decrypt(state, PrivateMessage.Decode(message)),
            var format => throw new MlsException($"expected a PublicMessage or a PrivateMessage, but found {format}"),
        };
        var found = signed.Content.Body.ContentType;
        if (found != expected) throw new MlsException($"expected content type {expected}, but found {found}");
        ValidateSender(state, signed.Content.Sender);
        signed.VerifySignature(state.Tree.GetLeaf(signed.Content.Sender).SignatureKey, state.Context);
        return (signed, after);
    }

    private static (AuthenticatedContent Signed, GroupState State) Decrypt(GroupState state, PrivateMessage message)
    {
        var senderData = message.DecryptSenderData(state.Context, state.Secrets.SenderDataSecret);
        ValidateSender(state, senderData.Sender);
        var key = state.SecretTree.TakeKey(senderData.Sender, message.ContentType, senderData.Generation);
        return (message.DecryptContent(senderData, key.Key), state with { SecretTree = key.Remainder });
    }

    private static void ValidateSender(GroupState state, int sender)
    {
        if (state.Tree.FindLeaf(sender) is null) throw new MlsException($"the sender, leaf {sender}, is not a member");
        if (sender == state.Own.Index) throw new MlsException("a member cannot process its own message");
    }
}
