using System.Buffers.Text;
using System.Diagnostics.CodeAnalysis;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;

namespace Vivim.Protocol.Tokens;

/// <summary>
/// Proves to one node, for a few minutes, that a caller holds the key of a did:key (docs/spec/tokens.md). Anyone who has a valid token's
/// text can call that node as the token's owner. Send it only over loopback or TLS, and never log it.
/// </summary>
/// <param name="ChainId">The chain that the token is for.</param>
/// <param name="Node">
/// The host name or address that the caller uses for the node, in lower case and without a port.
/// A node refuses tokens for other names, so no node can replay the tokens that it receives to other nodes.
/// </param>
/// <param name="Caller">The owner's did:key.</param>
/// <param name="IssuedAtMs">Milliseconds since 1970 (UTC).</param>
/// <param name="ExpiresAtMs">The first moment at which the token is no longer valid, in milliseconds since 1970 (UTC).</param>
/// <param name="Signature">The caller's signature over all other fields.</param>
public sealed record CallerToken(string ChainId, string Node, Did Caller, long IssuedAtMs, long ExpiresAtMs, Signature Signature)
{
    /// <summary>The maximum lifetime of a token.</summary>
    public static readonly TimeSpan MaxLifetime = TimeSpan.FromMinutes(5);

    /// <summary>The clock skew allowed between caller and node at the start of a token's lifetime.</summary>
    public static readonly TimeSpan ClockDifference = TimeSpan.FromSeconds(30);

    /// <summary>The maximum length of a node's name, in characters (RFC 1035 §2.3.4).</summary>
    public const int MaxNodeLength = 253;

    /// <summary>The maximum length of a token's text, in characters.</summary>
    public const int MaxTextLength =
        (((2 + Transaction.MaxChainIdLength + 2 + MaxNodeLength + Did.Size + 8 + 8 + Signature.Size) * 4) + 2) / 3;

    /// <summary>Makes and signs a token.</summary>
    /// <param name="node">The host name or address in the URI that is called, see <see cref="NodeOf"/>.</param>
    /// <param name="issuedAt">Milliseconds since 1970 (UTC).</param>
    /// <param name="lifetime">At most <see cref="MaxLifetime"/>.</param>
    /// <exception cref="ArgumentOutOfRangeException">The lifetime is too long or is not positive.</exception>
    public static CallerToken Sign(string chainId, string node, SigningKey key, long issuedAt, TimeSpan lifetime)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(lifetime, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(lifetime, MaxLifetime);
        var caller = Did.OfKey(key.PublicKey);
        var expiresAt = issuedAt + (lifetime.Ticks / TimeSpan.TicksPerMillisecond);
        return new CallerToken(
            chainId, node, caller, issuedAt, expiresAt, key.Sign(SignedBytes(chainId, node, caller, issuedAt, expiresAt)));
    }

    /// <summary>The node name to put in a token for this URI.</summary>
    public static string NodeOf(Uri uri) => uri.IdnHost.ToLowerInvariant();

    /// <summary>The token as it is sent: base64url without padding. A secret while it is valid.</summary>
    public string ToText()
    {
        var writer = new CanonicalWriter().Text(ChainId);
        EncodeBody(writer, Node, Caller, IssuedAtMs, ExpiresAtMs);
        return Base64Url.EncodeToString(writer.Raw(Signature.Bytes).Written);
    }

    /// <summary>Parses a token and checks its chain, times and signature. It does not check the node name.</summary>
    /// <param name="chainId">The chain that the token must be for.</param>
    /// <param name="now">Milliseconds since 1970 (UTC).</param>
    /// <param name="token">The token if it is valid, else null.</param>
    /// <param name="refusal">Why the token was refused, or null if it is valid.</param>
    public static bool TryVerify(
        string text, string chainId, long now, [NotNullWhen(true)] out CallerToken? token, [NotNullWhen(false)] out TokenRefusal? refusal)
    {
        token = null;
        try
        {
            var read = Parse(text);
            refusal = read.Check(chainId, now);
            if (refusal is null) token = read;
        }
        catch (MalformedException e)
        {
            refusal = new TokenRefusal(TokenRefusalReason.Malformed, $"this is not a caller token: {e.Message}");
        }

        return token is not null;
    }

    /// <summary>Parses a token and checks only its format.</summary>
    /// <exception cref="MalformedException">The text is not a token, or the token's lifetime is invalid.</exception>
    public static CallerToken Parse(string text)
    {
        if (text.Length > MaxTextLength)
            throw new MalformedException($"it has {text.Length} characters, at most {MaxTextLength} are allowed");
        var token = Decode(Bytes(text));
        // Spaces, padding and leftover bits let Base64 spell the same bytes in several ways.
        return token.ToText() == text ? token : throw new MalformedException("it is not base64url without padding");
    }

    /// <summary>Describes the token without its signature, because anyone who read the full token could use it.</summary>
    public override string ToString() => $"caller token of {Caller} for {Node} on {ChainId}, {IssuedAtMs} to {ExpiresAtMs}";

    private TokenRefusal? Check(string chainId, long now)
    {
        if (ChainId != chainId)
            return new TokenRefusal(
                TokenRefusalReason.WrongChain, $"the token is for another chain than {chainId}: sign one for this chain");
        if (IssuedAtMs - now > ClockDifference.Ticks / TimeSpan.TicksPerMillisecond)
            return new TokenRefusal(
                TokenRefusalReason.NotYetValid,
                $"the token is valid only in {(IssuedAtMs - now) / 1_000} s: set the clocks of both machines");
        if (now >= ExpiresAtMs)
            return new TokenRefusal(
                TokenRefusalReason.Expired,
                $"the token expired {(now - ExpiresAtMs) / 1_000} s ago: sign another, and set the clocks of both machines if it is new");
        // The signature is checked last, because it costs more than all other checks together.
        if (!Caller.Key.Verifies(SignedBytes(ChainId, Node, Caller, IssuedAtMs, ExpiresAtMs), Signature))
            return new TokenRefusal(TokenRefusalReason.BadSignature, "the token's signature is not its owner's: sign it again");
        return null;
    }

    private static byte[] Bytes(string text)
    {
        try
        {
            return Base64Url.DecodeFromChars(text);
        }
        catch (FormatException)
        {
            throw new MalformedException("it is not base64url");
        }
    }

    private static CallerToken Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var chainId = reader.Text(Transaction.MaxChainIdLength);
        if (!GenesisFile.IsChainId(chainId)) throw new MalformedException($"its chain id is not {GenesisFile.ChainIdForm}");
        var node = reader.Text(MaxNodeLength);
        if (!IsNode(node)) throw new MalformedException("its node is not a host name or an address in lower case");
        var caller = Did.Decode(ref reader);
        if (caller.Method != DidMethod.Key) throw new MalformedException("its owner is not a did:key");
        var (issuedAt, expiresAt) = (reader.I64(), reader.I64());
        if (issuedAt < 0 || expiresAt <= issuedAt || expiresAt - issuedAt > MaxLifetime.Ticks / TimeSpan.TicksPerMillisecond)
            throw new MalformedException($"its time is not possible: a token lives at most {MaxLifetime.Minutes} minutes");
        var signature = new Signature(reader.Raw(Signature.Size));
        reader.End();
        return new CallerToken(chainId, node, caller, issuedAt, expiresAt, signature);
    }

    private static bool IsNode(string node) =>
        node.Length > 0 && node.All(static c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c is '.' or '-' or '_' or ':' or '%');

    private static byte[] SignedBytes(string chainId, string node, in Did caller, long issuedAt, long expiresAt)
    {
        var body = new CanonicalWriter(2 + node.Length + Did.Size + 16);
        EncodeBody(body, node, caller, issuedAt, expiresAt);
        return SigningDomain.CallerToken.Frame(chainId, body.Written);
    }

    private static void EncodeBody(CanonicalWriter writer, string node, in Did caller, long issuedAt, long expiresAt)
    {
        caller.Encode(writer.Text(node));
        writer.I64(issuedAt).I64(expiresAt);
    }
}
