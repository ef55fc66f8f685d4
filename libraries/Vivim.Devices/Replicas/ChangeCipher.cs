using Google.Protobuf;
using Vivim.Devices.Crypto;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Replicas;

/// <summary>Encrypts the change of an operation. It opens only in a body with the same other fields.</summary>
internal static class ChangeCipher
{
    private const string Domain = "vivim/sync-box/v1";

    /// <summary>Completes a body that has all other fields.</summary>
    public static void Encrypt(OperationBody body, EntryChange change, ByteString key)
    {
        body.KeyId = Aead.Identify(key.Span);
        body.Ciphertext = Aead.Encrypt(key.Span, change.ToByteArray(), BuildContext(body));
    }

    /// <exception cref="MalformedException">The operation is forged, or its change breaks a limit.</exception>
    public static EntryChange Decrypt(OperationBody body, ByteString key)
    {
        var change = CircleFields.Parse(
            EntryChange.Parser, Aead.Decrypt(key.Span, body.Ciphertext.Span, BuildContext(body)));
        EntryRules.Validate(change);
        return change;
    }

    private static byte[] BuildContext(OperationBody body) => new CanonicalWriter()
        .Text(Domain).Text(body.Person).Text(body.Key).Bytes(body.Salt.Span).U64(body.Sequence).U64(body.Clock)
        .Text(body.Document)
        .ToArray();
}
