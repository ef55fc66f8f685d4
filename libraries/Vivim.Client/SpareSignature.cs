using Google.Protobuf;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

/// <summary>
/// The signature of a key operation with another expiry.
/// <para>
/// A chain takes a transaction only in the 10,000 heights before its expiry, and a restored chain may be far below or,
/// by the time the device returns, far above those. The device cannot sign again then, since it keeps no recovery key. So
/// it signs at once for all heights that may come. All spares have the operation's nonce, so a chain takes only one.
/// </para>
/// </summary>
internal readonly record struct SpareSignature(ulong ExpiryHeight, Signature Signature)
{
    /// <summary>The heights from one expiry to the next: less than the default of <c>maxExpiryAhead</c>.</summary>
    private const ulong Spacing = 9_000;

    /// <summary>At a block a second, these reach ten days back and a month ahead.</summary>
    private const ulong StepsBack = 100, StepsAhead = 300;

    /// <summary>The heights that a transaction gets for reaching a block.</summary>
    private const ulong MinHeightsLeft = 20;

    public static List<SpareSignature> SignAll(Transaction operation, SigningKey signer)
    {
        var step = operation.ExpiryHeight / Spacing;
        List<SpareSignature> spares = [];
        for (var next = step > StepsBack ? step - StepsBack : 1; next <= step + StepsAhead; next++)
        {
            var envelope = TransactionEnvelope.Sign(ChangeExpiry(operation, next * Spacing), signer);
            spares.Add(new SpareSignature(next * Spacing, envelope.Signature));
        }

        return spares;
    }

    /// <summary>Returns the form of an operation that expires next after a height, or the original if all have expired.</summary>
    public static TransactionEnvelope Choose(Transaction operation, IEnumerable<SpareSignature> spares, ulong height)
    {
        var chosen = spares.Append(new SpareSignature(operation.ExpiryHeight, operation.Envelope.Signature))
            .Where(spare => spare.ExpiryHeight >= height + MinHeightsLeft)
            .OrderBy(spare => spare.ExpiryHeight)
            .FirstOrDefault();
        if (chosen.ExpiryHeight == 0) return operation.Envelope;

        var body = ChangeExpiry(operation, chosen.ExpiryHeight);
        return new TransactionEnvelope(body.ToByteArray(), operation.Envelope.Signer, chosen.Signature);
    }

    private static V1.TransactionBody ChangeExpiry(Transaction operation, ulong expiryHeight)
    {
        var body = V1.TransactionBody.Parser.ParseFrom(operation.Envelope.Body.Span);
        body.ExpiryHeight = expiryHeight;
        return body;
    }
}
