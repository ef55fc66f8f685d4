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
/// <param name="Expiry">A slot if the operation has an expiry slot, and otherwise a height.</param>
internal readonly record struct SpareSignature(ulong Expiry, Signature Signature)
{
    /// <summary>The heights from one expiry to the next: less than the default of <c>maxExpiryAhead</c>.</summary>
    private const ulong Spacing = 9_000;

    /// <summary>At a slot a second, these reach ten days back and a month ahead.</summary>
    private const ulong StepsBack = 100, StepsAhead = 300;

    /// <summary>The heights that a transaction gets for reaching a block.</summary>
    private const ulong MinHeightsLeft = 20;

    public static List<SpareSignature> SignAll(Transaction operation, SigningKey signer)
    {
        var step = GetExpiry(operation) / Spacing;
        List<SpareSignature> spares = [];
        for (var next = step > StepsBack ? step - StepsBack : 1; next <= step + StepsAhead; next++)
        {
            var envelope = TransactionEnvelope.Sign(ChangeExpiry(operation, next * Spacing), signer);
            spares.Add(new SpareSignature(next * Spacing, envelope.Signature));
        }

        return spares;
    }

    /// <summary>Returns the form of an operation that expires next on a chain, or the original if all have expired.</summary>
    public static TransactionEnvelope Choose(Transaction operation, IEnumerable<SpareSignature> spares, V1.GetStatusResponse chain)
    {
        var present = operation.ExpirySlot > 0 ? chain.Slot : chain.Height;
        var chosen = spares.Append(new SpareSignature(GetExpiry(operation), operation.Envelope.Signature))
            .Where(spare => spare.Expiry >= present + MinHeightsLeft)
            .OrderBy(spare => spare.Expiry)
            .FirstOrDefault();
        if (chosen.Expiry == 0 || chosen.Signature == operation.Envelope.Signature) return operation.Envelope;

        var body = ChangeExpiry(operation, chosen.Expiry);
        return new TransactionEnvelope(body.ToByteArray(), operation.Envelope.Signer, chosen.Signature);
    }

    private static ulong GetExpiry(Transaction operation) => operation.ExpirySlot > 0 ? operation.ExpirySlot : operation.ExpiryHeight;

    private static V1.TransactionBody ChangeExpiry(Transaction operation, ulong expiry)
    {
        var body = V1.TransactionBody.Parser.ParseFrom(operation.Envelope.Body.Span);
        body.ExpiryHeight = operation.ExpirySlot > 0 ? 0 : expiry;
        body.ExpirySlot = operation.ExpirySlot > 0 ? expiry : 0;
        return body;
    }
}
