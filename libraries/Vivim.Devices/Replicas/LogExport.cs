using System.Security.Cryptography;
using Google.Protobuf;
using Vivim.Devices.Crypto;
using Vivim.Devices.V1;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Sync.Logs;

namespace Vivim.Devices.Replicas;

/// <summary>A person's operations as the file logs.bin. The export's history has the keys that open them.</summary>
/// <param name="Operations">Verified.</param>
/// <param name="HasKeyBox">Whether the file has those keys itself, as the command line wrote it up to 0.2.0.</param>
/// <param name="Keys">The keys in that box. Null unless this device's key has made the file.</param>
internal sealed record LogExport(IReadOnlyList<Operation> Operations, bool HasKeyBox, IReadOnlyList<ByteString>? Keys)
{
    private static ReadOnlySpan<byte> Domain => "vivim/log-export/v1"u8;

    /// <summary>Reads a file, and verifies all its operations.</summary>
    /// <exception cref="MalformedException">The file is damaged, or of another person or chain.</exception>
    public static LogExport Read(ReadOnlySpan<byte> file, MessageDevice device)
    {
        var reader = device.Options;
        var exported = CircleFields.Parse(ExportedLogs.Parser, file);
        try
        {
            var operations = exported.Operations.Chunk(Batch.MaxCount).SelectMany(
                batch => Batch.Verify(batch, reader.Person.ToString(), reader.Genesis.ChainId, reader.Clock.GetUtcNow()));
            return new LogExport([.. operations], !exported.Keys.IsEmpty, OpenKeys(exported.Keys, reader.Key));
        }
        catch (CallRefusedException e)
        {
            throw new MalformedException(e.Message);
        }
    }

    public static byte[] Write(IEnumerable<SignedOperation> operations) =>
        new ExportedLogs { Operations = { operations } }.ToByteArray();

    private static List<ByteString>? OpenKeys(ByteString box, SigningKey key)
    {
        try
        {
            return [.. AudienceKeys.Parser.ParseFrom(Aead.Decrypt(DeriveKey(key), box.Span, Domain)).Keys];
        }
        catch (MalformedException)
        {
            return null;
        }
    }

    /// <summary>Symmetric, since anybody could seal keys of their own choice to a public key.</summary>
    private static byte[] DeriveKey(SigningKey key) =>
        HKDF.DeriveKey(HashAlgorithmName.SHA256, key.DeriveAgreementKey(), Aead.KeySize, salt: [], Domain.ToArray());
}
