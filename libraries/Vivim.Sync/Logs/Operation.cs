using Google.Protobuf;
using Vivim.Protocol;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Sync.Logs;

/// <summary>Where an operation lies, which is all that a checkpoint knows of it.</summary>
/// <param name="Bytes">What it counts against a quota.</param>
public sealed record OperationHead(Hash256 Id, string Log, ulong Sequence, ulong Clock, long Bytes);

/// <summary>A well-formed operation of a person's logs (docs/spec/sync.md).</summary>
public sealed class Operation
{
    /// <summary>The largest body without a checkpoint, in bytes.</summary>
    public const int MaxBodyBytes = 128 << 10;

    /// <summary>The size of a log's salt, in bytes.</summary>
    public const int SaltSize = 16;

    /// <summary>Leaves room to count on in a signed 64-bit column.</summary>
    internal const ulong MaxNumber = 1UL << 62;

    private const int MaxDocumentLength = 32;
    private const int KeyIdSize = 8;

    private Operation(SignedOperation signed, OperationBody body)
    {
        Message = signed;
        Body = body;
        Id = Hash256.Of(signed.Body.Span);
        Key = CircleFields.ParseKey(body.Key, "its key");
        Log = NameLog(Key, body.Salt);
        Head = new OperationHead(Id, Log, body.Sequence, body.Clock, signed.CalculateSize());
        Checkpoint = body.Checkpoint is null ? null : Checkpoint.Parse(body.Checkpoint, body.Clock);
    }

    /// <summary>The operation as it travels.</summary>
    public SignedOperation Message { get; }

    /// <summary>What the device has signed. Do not change it.</summary>
    public OperationBody Body { get; }

    /// <summary>SHA-256 of the body.</summary>
    public Hash256 Id { get; }

    /// <summary>The key that has signed.</summary>
    public PublicKey Key { get; }

    /// <summary>The name of its log.</summary>
    public string Log { get; }

    /// <summary>Its place and size.</summary>
    public OperationHead Head { get; }

    /// <summary>Null for an ordinary change.</summary>
    public Checkpoint? Checkpoint { get; }

    /// <summary>Derives a log's name. It depends on the key, so that nobody can write into another's log.</summary>
    public static string NameLog(PublicKey key, ByteString salt) =>
        Hash256.Of([.. key.Bytes, .. salt.Span]).ToString()[..32];

    /// <summary>Reads a time as a hybrid clock does: in microseconds since 1970.</summary>
    public static ulong ToClock(DateTimeOffset time) => (ulong)Math.Max(0, time.ToUnixTimeMilliseconds()) * 1_000;

    /// <summary>Whether a text can name a document.</summary>
    public static bool IsDocumentName(string text) =>
        text.Length is > 0 and <= MaxDocumentLength && text.All(char.IsAsciiLetterLower);

    /// <summary>Signs a body that names the key.</summary>
    /// <exception cref="MalformedException">The body is invalid.</exception>
    public static Operation Sign(OperationBody body, SigningKey key, string chainId)
    {
        var bytes = body.ToByteString();
        var signature = key.Sign(SigningDomain.SyncOperation.Frame(chainId, bytes.Span));
        return Decode(new SignedOperation { Body = bytes, Signature = ByteString.CopyFrom(signature.Bytes) });
    }

    /// <summary>Decodes an operation, and verifies its signature.</summary>
    /// <exception cref="MalformedException">The message says what is wrong.</exception>
    public static Operation Verify(SignedOperation signed, string chainId)
    {
        // Unknown fields beside the body are not signed, so they are not kept.
        var operation = Decode(new SignedOperation { Body = signed.Body, Signature = signed.Signature });
        var frame = SigningDomain.SyncOperation.Frame(chainId, signed.Body.Span);
        return signed.Signature.Length == Signature.Size
            && operation.Key.Verifies(frame, new Signature(signed.Signature.Span))
            ? operation
            : throw new MalformedException("its signature does not verify");
    }

    /// <summary>Decodes an operation that this replica has verified before.</summary>
    /// <exception cref="MalformedException">The message says what is wrong.</exception>
    public static Operation Decode(SignedOperation signed)
    {
        var body = CircleFields.Parse(OperationBody.Parser, signed.Body.Span);
        var maxBytes = body.Checkpoint is null ? MaxBodyBytes : Checkpoint.MaxBodyBytes;
        var problem = body switch
        {
            _ when signed.Body.Length > maxBytes => $"its body has over {maxBytes} bytes",
            { Checkpoint: not null, Document: not Checkpoint.Document } =>
                $"a checkpoint's document must be {Checkpoint.Document}",
            { Salt.Length: not SaltSize } => $"its salt must have {SaltSize} bytes",
            { Sequence: 0 or > MaxNumber } => "its sequence must be from 1 to 2^62",
            { Clock: 0 or > MaxNumber } => "its clock must be from 1 to 2^62",
            { KeyId.Length: not KeyIdSize } => $"its key id must have {KeyIdSize} bytes",
            _ when !IsDocumentName(body.Document) => $"its document must be 1 to {MaxDocumentLength} lower-case letters",
            _ => null,
        };
        return problem is null ? new Operation(signed, body) : throw new MalformedException(problem);
    }
}
