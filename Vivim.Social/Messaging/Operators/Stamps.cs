using System.Security.Cryptography;
using Google.Protobuf;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Social.Messaging.Operators;

/// <summary>
/// Lets a home recognise an entry that it has taken and then lost. Senders do not sign sequences, so without a stamp
/// a member could hand back a new entry under an old date. Thread-safe.
/// </summary>
internal sealed class Stamps(SigningKey homeKey)
{
    public const int Size = 16;

    private readonly byte[] key = HMACSHA256.HashData(homeKey.DeriveAgreementKey(), "vivim/entry-stamp/v1"u8);

    public ByteString Issue(SignedEntry entry, ulong firstSequence)
    {
        var stamped = new CanonicalWriter().U64(firstSequence).Bytes(SHA256.HashData(entry.Body.Span));
        return ByteString.CopyFrom(HMACSHA256.HashData(key, stamped.Written), 0, Size);
    }

    /// <summary>Sets the stamp of an entry of this home.</summary>
    public LoggedEntry Apply(LoggedEntry logged)
    {
        logged.Stamp = Issue(logged.Entry, logged.FirstSequence());
        return logged;
    }

    public bool Verify(LoggedEntry logged) =>
        logged.Entry is not null
        && CryptographicOperations.FixedTimeEquals(logged.Stamp.Span, Issue(logged.Entry, logged.FirstSequence()).Span);
}
