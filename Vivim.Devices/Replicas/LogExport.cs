using System.Security.Cryptography;
using Google.Protobuf;
using Vivim.Devices.Circles;
using Vivim.Devices.Crypto;
using Vivim.Devices.V1;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Sync.Logs;

namespace Vivim.Devices.Replicas;

/// <summary>
/// A person's operations with the keys that open them, as a file. Only the exporting key can read those keys.
/// </summary>
internal sealed class LogExport
{
    private LogExport(IReadOnlyList<Operation> operations, IReadOnlyList<ByteString>? keys)
    {
        Operations = operations;
        Keys = keys;
    }

    /// <summary>The verified operations.</summary>
    public IReadOnlyList<Operation> Operations { get; }

    /// <summary>False if another key has made the file. The device then needs the archive keys from elsewhere.</summary>
    public bool HasKeys => Keys is not null;

    internal IReadOnlyList<ByteString>? Keys { get; }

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
            return new LogExport([.. operations], OpenKeys(exported.Keys, reader.Key));
        }
        catch (CallRefusedException e)
        {
            throw new MalformedException(e.Message);
        }
    }

    internal static byte[] Write(IEnumerable<SignedOperation> operations, IEnumerable<ByteString> archiveKeys, SigningKey key)
    {
        var keys = new AudienceKeys { Keys = { archiveKeys } };
        var box = Aead.Encrypt(DeriveKey(key), keys.ToByteArray(), Domain);
        return new ExportedLogs { Keys = box, Operations = { operations } }.ToByteArray();
    }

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
