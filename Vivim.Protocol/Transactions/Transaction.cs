using System.Diagnostics.CodeAnalysis;
using Google.Protobuf;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Protocol.Transactions;

/// <summary>
/// A decoded transaction. Decoding checks only the format. It does not check the signature, the state, or whether the rules support the
/// action.
/// </summary>
public sealed record Transaction(
    TransactionEnvelope Envelope,
    Hash256 Id,
    string ChainId,
    Did Sender,
    ulong Nonce,
    ulong ExpiryHeight,
    ulong Fee,
    TransactionAction Action)
{
    /// <summary>Chain ids have at most this many characters.</summary>
    public const int MaxChainIdLength = 50;

    private static readonly MessageParser<V1.TransactionBody> Parser = V1.TransactionBody.Parser.WithDiscardUnknownFields(true);

    /// <summary>The last slot that may include the transaction also beyond its expiry height, or 0.</summary>
    public ulong ExpirySlot { get; init; }

    /// <summary>The most units that the transaction takes from its sender: the fee, and an amount or a deposit.</summary>
    public UInt128 Cost => (UInt128)Fee + Action.Outlay;

    /// <summary>Decodes an envelope's body, which must be canonical (transaction.proto says how).</summary>
    /// <returns>False with a refusal: malformed, too large, or an unknown action.</returns>
    public static bool TryDecode(
        TransactionEnvelope envelope, [NotNullWhen(true)] out Transaction? transaction, [NotNullWhen(false)] out Refusal? refusal)
    {
        transaction = envelope.Decoded;
        refusal = null;
        if (transaction is not null) return true;
        if (envelope.Body.Length > TransactionEnvelope.MaxBodySize)
        {
            refusal = Refusal.TooLarge(envelope.Body.Length, TransactionEnvelope.MaxBodySize);
            return false;
        }

        V1.TransactionBody body;
        try
        {
            body = Parser.ParseFrom(envelope.Body.Span);
        }
        catch (InvalidProtocolBufferException e)
        {
            refusal = Refusal.Malformed($"the body is not a TransactionBody: {e.Message}");
            return false;
        }

        if (!IsCanonical(body, envelope.Body.Span))
        {
            refusal = body.ActionCase == V1.TransactionBody.ActionOneofCase.None
                ? new Refusal(RefusalReason.UnknownAction, "the body has an action, or a field, that this version does not know")
                : Refusal.Malformed(
                    "the body is not the canonical encoding of its content: "
                    + "fields must be in ascending order, without defaults or unknown fields");
            return false;
        }

        refusal = Check(body, out var sender, out var action);
        if (refusal is not null) return false;
        transaction = new Transaction(
            envelope, envelope.IdOn(body.ChainId), body.ChainId, sender, body.Nonce, body.ExpiryHeight, body.Fee, action!)
        {
            ExpirySlot = body.ExpirySlot,
        };
        envelope.Decoded = transaction;
        return true;
    }

    /// <summary>The envelope's canonical encoding, which a sender can save and later send unchanged.</summary>
    public byte[] ToBytes()
    {
        var writer = new CanonicalWriter(Envelope.Size);
        Envelope.Encode(writer);
        return writer.ToArray();
    }

    /// <summary>Reads what <see cref="ToBytes"/> wrote.</summary>
    /// <exception cref="MalformedException">The input is not a transaction.</exception>
    public static Transaction FromBytes(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var envelope = TransactionEnvelope.Decode(ref reader);
        reader.End();
        return TryDecode(envelope, out var transaction, out var refusal) ? transaction : throw new MalformedException(refusal.Message);
    }

    private static bool IsCanonical(V1.TransactionBody body, ReadOnlySpan<byte> received)
    {
        var size = body.CalculateSize();
        if (size != received.Length) return false;
        Span<byte> encoded = stackalloc byte[size];
        body.WriteTo(encoded);
        return encoded.SequenceEqual(received);
    }

    private static Refusal? Check(V1.TransactionBody body, out Did sender, out TransactionAction? action)
    {
        action = null;
        if (!Did.TryParse(body.Sender, out sender)) return Refusal.Malformed("the sender is not a DID");
        if (body.ChainId.Length is 0 or > MaxChainIdLength)
            return Refusal.Malformed($"the chain id must have 1 to {MaxChainIdLength} characters");
        return body switch
        {
            { RegisterIdentity: { } message } => RegisterIdentityAction.Decode(message, sender, out action),
            { Follow: { } message } => FollowAction.Decode(message, out action),
            { Unfollow: { } message } => UnfollowAction.Decode(message, out action),
            { ProposeValidatorChange: { } message } => ProposeValidatorChangeAction.Decode(message, out action),
            { ApproveValidatorChange: { } message } => ApproveValidatorChangeAction.Decode(message, out action),
            { ActivateRules: { } message } => ActivateRulesAction.Decode(message, out action),
            { PaidRegistration: { } message } => PaidRegistrationAction.Decode(message, sender, out action),
            { Invite: { } message } => InviteAction.Decode(message, out action),
            { KeyOperation: { } message } => KeyOperationAction.Decode(message, sender, out action),
            { AddDevice: { } message } => AddDeviceAction.Decode(message, out action),
            { RemoveDevice: { } message } => RemoveDeviceAction.Decode(message, out action),
            { SetEndpoints: { } message } => SetEndpointsAction.Decode(message, out action),
            { Post: { } message } => PostAction.Decode(message, out action),
            { EditPost: { } message } => EditPostAction.Decode(message, out action),
            { DeletePost: { } message } => DeletePostAction.Decode(message, out action),
            { React: { } message } => ReactAction.Decode(message, out action),
            { Unreact: { } message } => UnreactAction.Decode(message, out action),
            { ChangeFriendship: { } message } => ChangeFriendshipAction.Decode(message, out action),
            { SetProfile: { } message } => SetProfileAction.Decode(message, out action),
            { Anchor: { } message } => AnchorAction.Decode(message, out action),
            { Label: { } message } => LabelAction.Decode(message, out action),
            { Unlabel: { } message } => UnlabelAction.Decode(message, out action),
            { Report: { } message } => ReportAction.Decode(message, out action),
            { Appeal: { } message } => AppealAction.Decode(message, out action),
            { ApproveAllocation: { } message } => ApproveAllocationAction.Decode(message, out action),
            { Transfer: { } message } => TransferAction.Decode(message, out action),
            { AppointVoter: { } message } => AppointVoterAction.Decode(message, out action),
            { SubmitProposal: { } message } => SubmitProposalAction.Decode(message, out action),
            { VoteOnProposal: { } message } => VoteOnProposalAction.Decode(message, out action),
            { ExecuteProposal: { } message } => ExecuteProposalAction.Decode(message, out action),
            { SignalUpgrade: { } message } => SignalUpgradeAction.Decode(message, out action),
            { RegisterCandidate: { } message } => RegisterCandidateAction.Decode(message, out action),
            { SetCommission: { } message } => SetCommissionAction.Decode(message, out action),
            { Delegate: { } message } => DelegateAction.Decode(message, out action),
            { Undelegate: { } message } => UndelegateAction.Decode(message, out action),
            { Withdraw: not null } => WithdrawAction.Decode(out action),
            { Unjail: { } message } => UnjailAction.Decode(message, out action),
            { ClaimDomain: { } message } => ClaimDomainAction.Decode(message, out action),
            { AttestDomains: { } message } => AttestDomainsAction.Decode(message, out action),
            { LinkKey: { } message } => LinkKeyAction.Decode(message, out action),
            { UnlinkKey: { } message } => UnlinkKeyAction.Decode(message, out action),
            { LimitReplies: { } message } => LimitRepliesAction.Decode(message, out action),
            { HideReply: { } message } => HideReplyAction.Decode(message, out action),
            { UnhideReply: { } message } => UnhideReplyAction.Decode(message, out action),
            { DeleteAccount: not null } => DeleteAccountAction.Decode(out action),
            { Befriend: { } message } => BefriendAction.Decode(message, out action),
            { Repost: { } message } => RepostAction.Decode(message, out action),
            { BlockPerson: { } message } => BlockPersonAction.Decode(message, out action),
            { UnblockPerson: { } message } => UnblockPersonAction.Decode(message, out action),
            _ => Refusal.Malformed("the body names no action: set one"),
        };
    }
}
