using System.Diagnostics.CodeAnalysis;
using Google.Protobuf;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Transactions;

/// <summary>A decoded transaction. Decoding checks form only: not the signature, the state, or whether the rules have the action.</summary>
public sealed record Transaction(TransactionEnvelope Envelope, Hash256 Id, string ChainId, Did Sender, ulong Nonce, ulong ExpiryHeight, ulong Fee, TransactionAction Action)
{
    /// <summary>Chain ids have at most this many characters.</summary>
    public const int MaxChainIdLength = 50;

    private static readonly MessageParser<V1.TransactionBody> Parser = V1.TransactionBody.Parser.WithDiscardUnknownFields(true);

    /// <summary>Decodes an envelope's body, which must be canonical (transaction.proto says how).</summary>
    /// <returns>False with a refusal: malformed, too large, or an unknown action.</returns>
    public static bool TryDecode(TransactionEnvelope envelope, [NotNullWhen(true)] out Transaction? transaction, [NotNullWhen(false)] out Refusal? refusal)
    {
        transaction = null;
        refusal = null;
        if (envelope.Body.Length > TransactionEnvelope.MaxBodySize)
        {
            refusal = new Refusal(RefusalReason.TooLarge, $"the body has {envelope.Body.Length} bytes, at most {TransactionEnvelope.MaxBodySize} are allowed");
            return false;
        }

        V1.TransactionBody body;
        try
        {
            body = Parser.ParseFrom(envelope.Body.Span);
        }
        catch (InvalidProtocolBufferException e)
        {
            refusal = Malformed($"the body is not a TransactionBody: {e.Message}");
            return false;
        }

        if (!IsCanonical(body, envelope.Body.Span))
        {
            refusal = body.ActionCase == V1.TransactionBody.ActionOneofCase.None
                ? new Refusal(RefusalReason.UnknownAction, "the body has an action, or a field, that this version does not know")
                : Malformed("the body is not the canonical encoding of its content: fields must be in ascending order, without defaults or unknown fields");
            return false;
        }

        refusal = Check(body, out var sender, out var action);
        if (refusal is not null) return false;
        transaction = new Transaction(envelope, envelope.IdOn(body.ChainId), body.ChainId, sender, body.Nonce, body.ExpiryHeight, body.Fee, action!);
        return true;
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
        if (!Did.TryParse(body.Sender, out sender)) return Malformed("the sender is not a DID");
        if (body.ChainId.Length is 0 or > MaxChainIdLength) return Malformed($"the chain id must have 1 to {MaxChainIdLength} characters");
        return body.ActionCase switch
        {
            V1.TransactionBody.ActionOneofCase.RegisterIdentity => CheckRegistration(body.RegisterIdentity, sender, out action),
            V1.TransactionBody.ActionOneofCase.Follow => CheckFollowee(body.Follow.Followee, static d => new Follow(d), out action),
            V1.TransactionBody.ActionOneofCase.Unfollow => CheckFollowee(body.Unfollow.Followee, static d => new Unfollow(d), out action),
            V1.TransactionBody.ActionOneofCase.ProposeValidatorChange => CheckChange(body.ProposeValidatorChange, out action),
            V1.TransactionBody.ActionOneofCase.ApproveValidatorChange => CheckApproval(body.ApproveValidatorChange, out action),
            V1.TransactionBody.ActionOneofCase.ActivateRules => CheckActivation(body.ActivateRules, out action),
            V1.TransactionBody.ActionOneofCase.PaidRegistration => CheckPayment(body.PaidRegistration, sender, out action),
            V1.TransactionBody.ActionOneofCase.Invite => CheckInvitation(body.Invite, out action),
            _ => new Refusal(RefusalReason.UnknownAction, "the body names no action"),
        };
    }

    private static Refusal? CheckFollowee(string text, Func<Did, TransactionAction> make, out TransactionAction? action)
    {
        action = null;
        if (!Did.TryParse(text, out var followee) || followee.Method != DidMethod.Vivim) return Malformed("the followee is not a did:vivim");
        action = make(followee);
        return null;
    }

    private static Refusal? CheckChange(V1.ProposeValidatorChange message, out TransactionAction? action)
    {
        action = null;
        if (!Did.TryParse(message.Validator, out var validator) || validator.Method != DidMethod.Key) return Malformed("the validator is not a did:key");
        if (!validator.Key.CanVerify) return Malformed("the validator is a key that can sign nothing");
        action = new ProposeValidatorChange(validator.Key, message.Power);
        return null;
    }

    private static Refusal? CheckApproval(V1.ApproveValidatorChange message, out TransactionAction? action)
    {
        action = null;
        if (!Did.TryParse(message.Proposer, out var proposer) || proposer.Method != DidMethod.Key) return Malformed("the proposer is not a did:key");
        if (message.ProposalId.Length != Hash256.Size) return Malformed($"the proposal id has {message.ProposalId.Length} bytes, not {Hash256.Size}");
        action = new ApproveValidatorChange(proposer.Key, new Hash256(message.ProposalId.Span));
        return null;
    }

    private static Refusal? CheckRegistration(V1.RegisterIdentity message, Did sender, out TransactionAction? action)
    {
        action = null;
        if (!Did.TryParse(message.SigningKey, out var signing) || signing.Method != DidMethod.Key) return Malformed("the signing key is not a did:key");
        if (sender != signing) return Malformed("a registration is sent by the did:key of its signing key");
        if (message.RotationKeys.Count is 0 or > RegisterIdentity.MaxRotationKeys) return Malformed($"an identity has 1 to {RegisterIdentity.MaxRotationKeys} rotation keys");
        var rotation = new List<PublicKey>(message.RotationKeys.Count);
        foreach (var text in message.RotationKeys)
        {
            if (!Did.TryParse(text, out var did) || did.Method != DidMethod.Key) return Malformed("a rotation key is not a did:key");
            if (rotation.Contains(did.Key)) return Malformed("a rotation key is named twice");
            rotation.Add(did.Key);
        }

        action = new RegisterIdentity(Did.OfRegistration(message.ToByteArray()), signing.Key, rotation);
        return null;
    }

    private static Refusal? CheckActivation(V1.ActivateRules message, out TransactionAction? action)
    {
        action = new ActivateRules(message.Version, message.Height);
        return message.Version == 0 ? Malformed("rules-versions begin at 1") : null;
    }

    private static Refusal? CheckPayment(V1.PaidRegistration message, Did sender, out TransactionAction? action)
    {
        var refusal = CheckRegistration(message.Registration ?? new(), sender, out action);
        if (action is not RegisterIdentity registration) return refusal;
        if (message is not ({ Anchor.Length: Hash256.Size } or { Anchor.Length: 0, Counter: 0 }))
            return Malformed($"work has an anchor of {Hash256.Size} bytes; an invited key sends neither anchor nor counter");
        var work = message.Anchor.IsEmpty ? null : new RegistrationWork(new Hash256(message.Anchor.Span), message.Counter);
        action = new PaidRegistration(registration.Identity, registration.SigningKey, registration.RotationKeys, work);
        return null;
    }

    private static Refusal? CheckInvitation(V1.Invite message, out TransactionAction? action)
    {
        action = Did.TryParse(message.Key, out var invited) && invited.Method == DidMethod.Key ? new Invite(invited.Key) : null;
        return action is null ? Malformed("the invited key is not a did:key") : null;
    }

    private static Refusal Malformed(string message) => new(RefusalReason.Malformed, message);
}
