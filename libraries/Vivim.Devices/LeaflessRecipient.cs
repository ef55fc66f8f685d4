using Vivim.Devices.Crypto;
using Vivim.Devices.Events;
using Vivim.Mls;
using Vivim.Protocol;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Devices;

/// <summary>Decrypts for an account without a key package. Senders seal to its signing key, so it needs no store.</summary>
internal sealed class LeaflessRecipient(SigningKey key, string chainId)
{
    private readonly OpeningKey opening = new(EdwardsKeys.ToX25519PublicKey(key.PublicKey.Bytes), key.DeriveAgreementKey());

    /// <summary>Opens an entry's event. Null if it has none for this key, or one that breaks a rule.</summary>
    /// <param name="isByAgent">Whether an AI's device has signed the entry.</param>
    public (Hash256 Id, MessageEvent Event)? Open(CircleEntry entry, bool isByAgent)
    {
        try
        {
            var box = CircleFields.Parse(EntryPayload.Parser, entry.Message.Payload.Span).Sealed;
            if (box is null || Boxes.Open(entry.Body, box, [opening]) is not { } plaintext) return null;
            return (Hash256.Of(plaintext), MessageRules.Decode(plaintext, entry.Body.Sender, entry.Body.Key, isByAgent, chainId));
        }
        catch (Exception e) when (e is MalformedException or MlsException)
        {
            return null;
        }
    }
}
